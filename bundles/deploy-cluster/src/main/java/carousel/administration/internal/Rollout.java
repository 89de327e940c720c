package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.api.cpg.GroupMember;
import carousel.common.group.PeerReply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Drives one bundle change through its steps, on the initiating node. */
final class Rollout {
    private final AuthenticatedPeers peers;
    private final Duration stepTimeout;
    private final Deployed change;
    private final List<GroupMember> nodes;
    private final SortedMap<GroupMember, PeerReply> replies = new TreeMap<>();

    Rollout(AuthenticatedPeers peers, List<GroupMember> nodes, Duration stepTimeout, Deployed change) {
        this.peers = peers;
        this.nodes = nodes;
        this.stepTimeout = stepTimeout;
        this.change = change;
    }

    /** Runs the rollout, and calls {@code progress} for each node that has applied the change. */
    ChangeOutcome run(ByteBuffer jar, BooleanSupplier isQuorate, Consumer<GroupMember> progress)
            throws AdministrationException, InterruptedException {
        long beginning = peers.mark();
        PeerRequest end = new PeerRequest.End(change.revision().millis());
        boolean isAdopted;
        try {
            isAdopted = step(nodes, new PeerRequest.Begin(change))
                    && (change.isRemoved() || sendAndCheck(jar))
                    && applyInTurn(progress)
                    && isStillQuorate(isQuorate)
                    && commit(beginning);
        } catch (AdministrationException | InterruptedException | RuntimeException e) {
            peers.sendOneWay(nodes, end);
            throw e;
        }
        SortedMap<GroupMember, PeerReply> ended = peers.request(nodes, end, stepTimeout);
        addReplies(ended);
        ended.values().removeIf(reply -> !reply.isDone());
        return new ChangeOutcome(isAdopted, replies, isAdopted ? Set.of() : ended.keySet());
    }

    private boolean sendAndCheck(ByteBuffer jar) throws InterruptedException {
        for (int offset = 0; offset < jar.limit(); offset += CatalogueStore.CHUNK_BYTES) {
            if (!step(
                    nodes,
                    new PeerRequest.Chunk(
                            jar.slice(offset, Math.min(CatalogueStore.CHUNK_BYTES, jar.limit() - offset))))) {
                return false;
            }
        }
        return step(nodes, new PeerRequest.Check());
    }

    private boolean applyInTurn(Consumer<GroupMember> progress) throws InterruptedException {
        for (GroupMember node : nodes) {
            // The new bundle may crash a node that installed it earlier. So check after each installation that all
            // nodes still respond, and stop if one does not.
            if (!step(List.of(node), new PeerRequest.Apply()) || !step(nodes, new PeerRequest.Latest())) {
                return false;
            }
            progress.accept(node);
        }
        return true;
    }

    /**
     * Checks at the end of the rollout that the cluster still has quorum. Successful steps do not prove this, because a
     * node that takes no part in the rollout may have failed.
     */
    private boolean isStillQuorate(BooleanSupplier isQuorate) {
        if (isQuorate.getAsBoolean()) {
            return true;
        }
        replies.replaceAll((node, reply) -> PeerReply.failed("quorum was lost"));
        return false;
    }

    /**
     * Commits the change, unless a node has been disconnected since the beginning. Such a node has rolled back and
     * deleted the jar. If only such nodes adopted the change, none could run the new bundle, and they would delete the
     * old one.
     */
    private boolean commit(long beginning) throws AdministrationException, InterruptedException {
        SortedMap<GroupMember, PeerReply> received =
                peers.requestIfConnectedSince(beginning, nodes, new PeerRequest.Adopt(List.of(change)), stepTimeout);
        if (received == null) {
            replies.replaceAll((node, reply) ->
                    PeerReply.failed("a node was disconnected during the change; run the command again"));
            return false;
        }
        AuthenticatedPeers.requireKnownOutcome(received);
        addReplies(received);
        return true;
    }

    private boolean step(List<GroupMember> recipients, PeerRequest request) throws InterruptedException {
        addReplies(peers.request(recipients, request, stepTimeout));
        return replies.values().stream().allMatch(PeerReply::isDone);
    }

    private void addReplies(SortedMap<GroupMember, PeerReply> received) {
        received.forEach((node, reply) -> replies.merge(node, reply, Rollout::both));
    }

    private static PeerReply both(PeerReply earlier, PeerReply later) {
        return PeerReply.ofProblems(Stream.of(earlier, later)
                .filter(reply -> !reply.isDone())
                .map(PeerReply::problem)
                .distinct()
                .toList());
    }
}
