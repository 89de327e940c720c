package carousel.embedded;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The application of the upgrade tests. The JVM links each call at its first use, so one class serves all releases. */
public final class UpgradeApplication implements UpgradeInstance {
    private final ClusterNode node;

    public UpgradeApplication(List<String> members, String address, @Nullable Path data, byte @Nullable [] key) {
        NodeBuilder builder = Carousel.cluster("upgraded")
                .members(members.toArray(String[]::new))
                .localAddress(address)
                .links(LoopbackNetwork.LINK_KEYS)
                .failureTimeout(Duration.ofSeconds(6));
        if (data != null) {
            builder.dataDirectory(data);
        }
        node = (key == null ? builder : builder.sharedSecret(key)).start();
    }

    @Override
    public long increment() {
        try {
            return node.counter("invoices").incrementAndGet();
        } catch (NotAppliedException | OutcomeUnknownException e) {
            return 0;
        }
    }

    @Override
    public Grant acquire(String lock) throws InterruptedException {
        LockHandle held = node.lock(lock).acquire();
        return new Grant(held.fencingToken(), held::isHeld);
    }

    @Override
    public boolean isTaken(String lock) {
        return node.lock(lock).holder().isPresent();
    }

    @Override
    public void put(String key, String value) {
        node.map("map", Codec.STRING).put(key, value);
    }

    @Override
    public Map<String, String> entries() {
        return node.map("map", Codec.STRING).getByPrefix("");
    }

    @Override
    public void putBriefly(String key) {
        node.map("map", Codec.STRING).put(key, "", Duration.ofMillis(1));
    }

    @Override
    public void updateBriefEntry(String key) {
        DistributedMap<String> map = node.map("map", Codec.STRING);
        node.transaction().put(map, key, "first", Duration.ofSeconds(1)).commit();
        map.compareAndSet(key, "first", "updated");
    }

    @Override
    public boolean isUpgraded() {
        return HostedCoordinator.of(node.coordinator()).replica().isUpgraded();
    }

    @Override
    public void backup(Path file) throws IOException {
        node.coordinator().administration().backup(file);
    }

    @Override
    public void restore(Path file) throws IOException {
        node.coordinator().administration().restore(file);
    }

    @Override
    public void addMember(int id, String address) {
        node.addMember(id, address);
    }

    @Override
    public void removeMember(int id) {
        node.removeMember(id);
    }

    @Override
    public String describeMembers() {
        return new TreeSet<>(node.status().nodeNames().keySet()) + " "
                + node.coordinator().status().voters();
    }

    @Override
    public void close() {
        node.close();
    }
}
