package carousel.engine.internal.reload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.knet.LinkStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.service.ClusterService;
import carousel.engine.internal.Configurations;
import carousel.engine.internal.FakeKnet;
import carousel.engine.internal.FakeTotem;
import carousel.itest.doubles.ManualLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Node 1 of three tracks the names node1 to node3. An address is given by its last byte, and 0 stands for none. */
class HostNameTrackerTest implements ConfigurationChanges.Node {
    private final List<String> log = new ArrayList<>();
    private final ManualLoop loop = new ManualLoop();
    private final Map<String, CompletableFuture<List<InetAddress>>> records = new HashMap<>();
    private final List<String> lookups = new ArrayList<>();
    private final Set<Integer> connected = new HashSet<>();
    private final Set<Integer> disabled = new HashSet<>();

    private static InetAddress address(int lastByte) {
        return Objects.requireNonNull(
                Configurations.node(lastByte, 1).addresses().get(0));
    }

    private RunningConfiguration start(int... addresses) {
        List<NodeConfiguration> nodes = new ArrayList<>();
        for (int id = 1; id <= addresses.length; id++) {
            int last = addresses[id - 1];
            nodes.add(new NodeConfiguration(
                    id,
                    "node" + id,
                    new TreeMap<>(last == 0 ? Map.of() : Map.of(0, address(last))),
                    new TreeMap<>(Map.of(0, "node" + id))));
            publish(id, last == 0 ? new int[0] : new int[] {last});
        }
        ClusterConfiguration configuration =
                Configurations.threeNodes(Path.of("state")).withNodes(nodes);
        RunningConfiguration live =
                new RunningConfiguration(configuration, new FakeKnet(log), new FakeTotem(log), settings -> {});
        new HostNameTracker(live, () -> List.of(status(1), status(2), status(3)), this::lookUp, this, loop).schedule();
        return live;
    }

    private void publish(int id, int... addresses) {
        records.put(
                "node" + id,
                CompletableFuture.completedFuture(Arrays.stream(addresses)
                        .mapToObj(HostNameTrackerTest::address)
                        .toList()));
    }

    private CompletableFuture<List<InetAddress>> lookUp(String name) {
        lookups.add(name);
        return Objects.requireNonNull(records.get(name));
    }

    private LinkStatus status(int id) {
        TrafficStatistics none = TrafficStatistics.NONE;
        LinkStatistics counters = new LinkStatistics(none, none, none, none, 0, 0, 0, 0, 0, 0, List.of(), List.of());
        boolean isUp = id == 1 || connected.contains(id);
        return new LinkStatus(
                id, "", 0, "udp", "", "", !disabled.contains(id), isUp, false, isUp, 1, 0, 0, 0, 0, counters);
    }

    private void expect(RunningConfiguration live, Integer... addresses) {
        for (int second = 0; second < 3; second++) {
            loop.advanceMillis(1000);
            loop.run();
        }
        assertEquals(
                List.of(addresses),
                live.get().nodes().stream()
                        .map(node -> node.addresses().get(0))
                        .map(address -> address == null ? 0 : (int) address.getAddress()[3])
                        .toList());
    }

    private List<String> linkChanges() {
        return log.stream()
                .filter(line -> line.contains("link "))
                .map(line -> line.replaceAll(" priority.*|/10.55.0|:5405| udp", ""))
                .toList();
    }

    @Test
    void opensALinkWhenItsNameAppears() {
        connected.add(2);
        RunningConfiguration live = start(1, 2, 0);
        expect(live, 1, 2, 0);
        publish(3, 7);
        expect(live, 1, 2, 7);
        assertEquals(List.of("link 3 0 .1 to .7"), linkChanges());
        assertEquals(Set.of("node3"), Set.copyOf(lookups));
    }

    @Test
    void movesOnlyALinkThatIsDownAndEnabled() {
        RunningConfiguration live = start(1, 2, 3);
        connected.add(2);
        disabled.add(3);
        publish(2, 8);
        publish(3, 9);
        expect(live, 1, 2, 3);
        connected.clear();
        disabled.clear();
        expect(live, 1, 8, 9);
    }

    @Test
    void keepsTheAddressIfTheNameVanishesFailsOrStillHasIt() {
        RunningConfiguration live = start(1, 2, 3);
        publish(1, 9, 1);
        publish(2);
        records.put("node3", CompletableFuture.failedFuture(new IOException("no server")));
        expect(live, 1, 2, 3);
        assertEquals(List.of(), linkChanges());
    }

    @Test
    void stalledLookupIsNotRepeatedAndDoesNotDelayOthers() {
        RunningConfiguration live = start(1, 2, 3);
        CompletableFuture<List<InetAddress>> stalled = new CompletableFuture<>();
        records.put("node2", stalled);
        publish(3, 9);
        expect(live, 1, 2, 9);
        assertEquals(1, lookups.stream().filter("node2"::equals).count());
        stalled.complete(List.of(address(8)));
        publish(2, 8);
        expect(live, 1, 8, 9);
    }

    @Test
    void swapsTwoAddressesOnceBothRecordsAgree() {
        RunningConfiguration live = start(1, 2, 3);
        expect(live, 1, 2, 3);
        publish(2, 3);
        expect(live, 1, 2, 3);
        publish(3, 2);
        expect(live, 1, 3, 2);
        assertEquals(List.of("no link 2 0", "no link 3 0", "link 3 0 .1 to .2", "link 2 0 .1 to .3"), linkChanges());
    }

    @Test
    void neverTakesTheAddressOfAConnectedPeerOrOfThisNode() {
        connected.add(2);
        RunningConfiguration live = start(1, 2, 3);
        publish(3, 2, 1);
        expect(live, 1, 2, 3);
    }

    @Test
    void followsItsOwnNameWhileItIsAlone() {
        RunningConfiguration live = start(1, 2, 0);
        publish(1, 5);
        expect(live, 5, 2, 0);
        assertEquals(List.of("no link 2 0", "link 2 0 .5 to .2"), linkChanges());
    }

    @Override
    public boolean isStopped() {
        return false;
    }

    @Override
    public boolean isMember(int nodeId) {
        return connected.contains(nodeId);
    }

    @Override
    public void changed(ReloadPlan change, BiConsumer<ClusterService, ReloadPlan> notification) {
        log.add("changed");
    }
}
