package carousel.administration.internal;

import carousel.administration.internal.Entry.Deployed;
import carousel.administration.internal.Entry.Setting;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Runs an administrator's commands from this node across the cluster. Each call blocks until the outcome is known. */
final class Initiator {
    /** Added to a command's timeout to allow for the reply's transit. */
    private static final int TRAVEL_SECONDS = 10;

    private final Peers peers;
    private final Catalogue catalogue;
    private final BooleanSupplier isQuorate;
    private final LongSupplier clockMillis;
    private final Duration patience;
    private final AtomicLong revisionMillis = new AtomicLong();
    private final AtomicLong lines = new AtomicLong();

    Initiator(
            Peers peers, Catalogue catalogue, BooleanSupplier isQuorate, LongSupplier clockMillis, Duration patience) {
        this.peers = peers;
        this.catalogue = catalogue;
        this.isQuorate = isQuorate;
        this.clockMillis = clockMillis;
        this.patience = patience;
    }

    Catalogue catalogue() {
        return catalogue;
    }

    /** Returns the nodes that currently take part in administration. */
    List<GroupMember> nodes() throws Refusal {
        List<GroupMember> nodes = peers.all();
        if (!nodes.contains(self())) {
            throw notJoined();
        }
        return nodes;
    }

    Outcome deploy(BundleFile file, Consumer<GroupMember> progress) throws Refusal, InterruptedException {
        Deployed change = new Deployed(
                nextRevision(), file.name(), file.version(), BundleFile.digest(Wire.array(file.content())));
        catalogue.requireRoom(List.of(change));
        return new Rollout(peers, nodes(), patience, change).run(file.content(), isQuorate, progress);
    }

    Outcome undeploy(String name, Consumer<GroupMember> progress) throws Refusal, InterruptedException {
        Revision revision = nextRevision();
        Deployed present = catalogue
                .bundle(name)
                .orElseThrow(() -> new Refusal("No bundle " + name + " is deployed; \"deploy\" lists those that are."));
        return new Rollout(peers, nodes(), patience, new Deployed(revision, name, present.version(), ""))
                .run(ByteBuffer.allocate(0), isQuorate, progress);
    }

    SortedMap<GroupMember, Reply> inspect(String name) throws Refusal, InterruptedException {
        return peers.ask(nodes(), new Request.Inspect(name), patience);
    }

    Outcome set(String group, String pid, Map<String, String> properties) throws Refusal, InterruptedException {
        Revision revision = nextRevision();
        List<Setting> changes = new ArrayList<>();
        properties.forEach((key, value) -> changes.add(new Setting(revision, group, pid, key, value)));
        catalogue.requireRoom(changes);
        return adopt(changes);
    }

    /** Removes the given keys from a configuration, or all of its keys if the list is empty. */
    Outcome unset(String group, String pid, List<String> keys) throws Refusal, InterruptedException {
        Revision revision = nextRevision();
        Map<String, String> present = catalogue.configurations(List.of(group)).get(pid);
        if (present == null) {
            throw new Refusal("The group " + group + " has no configuration " + pid + ".");
        }
        List<Setting> changes = new ArrayList<>();
        for (String key : keys.isEmpty() ? present.keySet() : keys) {
            if (!present.containsKey(key)) {
                throw new Refusal("The configuration " + pid + " of the group " + group + " has no key " + key + ".");
            }
            changes.add(new Setting(revision, group, pid, key, null));
        }
        return adopt(changes);
    }

    SortedMap<GroupMember, Reply> run(List<GroupMember> nodes, String line, int timeoutSeconds)
            throws InterruptedException {
        long number = lines.incrementAndGet();
        try {
            return peers.ask(
                    nodes,
                    new Request.Run(number, line, timeoutSeconds),
                    Duration.ofSeconds((long) timeoutSeconds + TRAVEL_SECONDS));
        } catch (InterruptedException e) {
            peers.tell(nodes, new Request.Cancel(number));
            throw e;
        }
    }

    private Outcome adopt(List<Setting> changes) throws Refusal, InterruptedException {
        return new Outcome(true, peers.ask(nodes(), new Request.Adopt(changes), patience));
    }

    /**
     * Returns a revision later than any that the peers know, so that the change wins even if this node's clock is
     * wrong.
     */
    private Revision nextRevision() throws Refusal, InterruptedException {
        long latestMillis = peers.ask(nodes(), new Request.Latest(), patience).values().stream()
                .filter(Reply::isDone)
                .mapToLong(reply -> reply.content().getLong(0))
                .max()
                .orElse(0);
        if (!isQuorate.getAsBoolean()) {
            throw new Refusal("This node has no quorum: nothing is changed.");
        }
        long leastMillis = Math.max(clockMillis.getAsLong(), latestMillis + 1);
        return new Revision(revisionMillis.updateAndGet(last -> Math.max(last + 1, leastMillis)), self().nodeId());
    }

    private GroupMember self() throws Refusal {
        GroupMember self = peers.self();
        if (self == null) {
            throw notJoined();
        }
        return self;
    }

    private static Refusal notJoined() {
        return new Refusal("This node has not joined the others yet; try again.");
    }
}
