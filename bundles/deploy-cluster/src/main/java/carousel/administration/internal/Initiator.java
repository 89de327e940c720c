package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.administration.internal.CatalogueEntry.Setting;
import carousel.api.cpg.GroupMember;
import carousel.common.group.PeerReply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Runs an administrator's commands from this node across the cluster. Each call blocks until the outcome is known. */
final class Initiator {
    /** Added to a remote command's timeout, to give the reply time to arrive. */
    private static final int TRANSIT_SECONDS = 10;

    private final AuthenticatedPeers peers;
    private final Catalogue catalogue;
    private final BooleanSupplier isQuorate;
    private final LongSupplier clockMillis;
    private final Duration stepTimeout;
    private final AtomicLong revisionMillis = new AtomicLong();
    private final AtomicLong commandNumbers = new AtomicLong();

    Initiator(
            AuthenticatedPeers peers,
            Catalogue catalogue,
            BooleanSupplier isQuorate,
            LongSupplier clockMillis,
            Duration stepTimeout) {
        this.peers = peers;
        this.catalogue = catalogue;
        this.isQuorate = isQuorate;
        this.clockMillis = clockMillis;
        this.stepTimeout = stepTimeout;
    }

    Catalogue catalogue() {
        return catalogue;
    }

    /** Returns the nodes that currently take part in administration. */
    List<GroupMember> nodes() throws AdministrationException {
        List<GroupMember> nodes = peers.all();
        if (!nodes.contains(self())) {
            throw notJoined();
        }
        return nodes;
    }

    ChangeOutcome deploy(BundleFile file, Consumer<GroupMember> progress)
            throws AdministrationException, InterruptedException {
        Deployed change = new Deployed(
                nextRevision(), file.name(), file.version(), BundleFile.digest(PeerFields.array(file.content())));
        catalogue.requireCapacity(List.of(change));
        return new Rollout(peers, nodes(), stepTimeout, change).run(file.content(), isQuorate, progress);
    }

    ChangeOutcome undeploy(String name, Consumer<GroupMember> progress)
            throws AdministrationException, InterruptedException {
        EntryRevision revision = nextRevision();
        Deployed present = catalogue
                .bundle(name)
                .orElseThrow(() -> new AdministrationException(
                        "No bundle " + name + " is deployed; \"deploy\" lists the deployed bundles."));
        return new Rollout(peers, nodes(), stepTimeout, new Deployed(revision, name, present.version(), ""))
                .run(ByteBuffer.allocate(0), isQuorate, progress);
    }

    SortedMap<GroupMember, PeerReply> inspect(String name) throws AdministrationException, InterruptedException {
        return peers.request(nodes(), new PeerRequest.Inspect(name), stepTimeout);
    }

    ChangeOutcome set(String group, String pid, Map<String, String> properties)
            throws AdministrationException, InterruptedException {
        EntryRevision revision = nextRevision();
        List<Setting> changes = new ArrayList<>();
        properties.forEach((key, value) -> changes.add(new Setting(revision, group, pid, key, value)));
        catalogue.requireCapacity(changes);
        return adopt(changes);
    }

    /** Removes the given keys from a configuration, or all of its keys if the list is empty. */
    ChangeOutcome unset(String group, String pid, List<String> keys)
            throws AdministrationException, InterruptedException {
        EntryRevision revision = nextRevision();
        Map<String, String> present = catalogue.configurations(List.of(group)).get(pid);
        if (present == null) {
            throw new AdministrationException("The group " + group + " has no configuration " + pid + ".");
        }
        List<Setting> changes = new ArrayList<>();
        for (String key : keys.isEmpty() ? present.keySet() : keys) {
            if (!present.containsKey(key)) {
                throw new AdministrationException(
                        "The configuration " + pid + " of the group " + group + " has no key " + key + ".");
            }
            changes.add(new Setting(revision, group, pid, key, null));
        }
        return adopt(changes);
    }

    SortedMap<GroupMember, PeerReply> run(List<GroupMember> nodes, String line, int timeoutSeconds)
            throws InterruptedException {
        long number = commandNumbers.incrementAndGet();
        try {
            return peers.request(
                    nodes,
                    new PeerRequest.Run(number, line, timeoutSeconds),
                    Duration.ofSeconds((long) timeoutSeconds + TRANSIT_SECONDS));
        } catch (InterruptedException e) {
            peers.sendOneWay(nodes, new PeerRequest.Cancel(number));
            throw e;
        }
    }

    private ChangeOutcome adopt(List<Setting> changes) throws AdministrationException, InterruptedException {
        SortedMap<GroupMember, PeerReply> replies = peers.request(nodes(), new PeerRequest.Adopt(changes), stepTimeout);
        AuthenticatedPeers.requireKnownOutcome(replies);
        return new ChangeOutcome(true, replies, Set.of());
    }

    /**
     * Returns a revision later than any that the peers know, so that the change wins even if this node's clock is
     * wrong.
     */
    private EntryRevision nextRevision() throws AdministrationException, InterruptedException {
        long latestMillis = peers.request(nodes(), new PeerRequest.Latest(), stepTimeout).values().stream()
                .filter(PeerReply::isDone)
                .mapToLong(reply -> reply.content().getLong(0))
                .reduce(catalogue.latestMillis(), Math::max); // If the session ends, not even this node replies.
        if (!isQuorate.getAsBoolean()) {
            throw new AdministrationException("This node has no quorum, so nothing was changed.");
        }
        long minMillis = Math.max(clockMillis.getAsLong(), latestMillis + 1);
        return new EntryRevision(revisionMillis.updateAndGet(last -> Math.max(last + 1, minMillis)), self().nodeId());
    }

    private GroupMember self() throws AdministrationException {
        GroupMember self = peers.self();
        if (self == null) {
            throw notJoined();
        }
        return self;
    }

    private static AdministrationException notJoined() {
        return new AdministrationException("This node has not joined the administration group yet; try again.");
    }
}
