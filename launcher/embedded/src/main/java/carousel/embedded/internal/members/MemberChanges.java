package carousel.embedded.internal.members;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.internal.host.NodeList;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.framework.ConfigurationText.Member;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Changes the addresses and the voters, which are both part of Raft's configuration (Z-8, Z-17). Thread-safe; the
 * methods block.
 *
 * <p>A node gets its address before its vote and loses its vote before its address. A change that stops halfway therefore
 * leaves a non-voting member, which no majority depends on. The caller can repeat the change or undo it.
 */
public final class MemberChanges implements NodeList {
    private static final long RETRY_DELAY_MILLIS = 100;
    private static final long POLL_MILLIS = 10;

    /** How long a node of the ring may take to show that a builder has started it. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(5);

    private final RingMembers ring;
    private final Replica replica;
    private final Duration timeout;

    public MemberChanges(RingMembers ring, Replica replica, Duration timeout) {
        this.ring = ring;
        this.replica = replica;
        this.timeout = timeout;
    }

    @Override
    public SortedMap<Integer, List<String>> addresses() {
        return newest().addresses();
    }

    @Override
    public void addMember(int nodeId, List<String> addresses) {
        MemberList.checkReachable(nodeId, addresses);
        Change change = new Change(nodeId);
        change.editList(list -> list.add(nodeId, addresses));
        change.progress = "Node " + nodeId + " has its address, but it may not be a voter. Check that it runs, or undo"
                + " the change with removeMember. ";
        change.retry(() -> {
            // The voters remove a pod that has not started for a while.
            if (!newest().ids().contains(nodeId) && ring.isFurtherPod(nodeId, addresses)) {
                change.editList(list -> list.add(nodeId, addresses));
            }
            return replica.addVoter(nodeId);
        });
    }

    public void addNonVotingMember(int nodeId, List<String> addresses) {
        MemberList.checkReachable(nodeId, addresses);
        new Change(nodeId).editList(list -> list.add(nodeId, addresses));
    }

    public void changeAddress(int nodeId, List<String> addresses) {
        MemberList.checkReachable(nodeId, addresses);
        new Change(nodeId).editList(list -> list.move(nodeId, addresses));
    }

    @Override
    public void removeMember(int nodeId) {
        if (nodeId == 0) {
            throw new IllegalArgumentException("The node id is 0, expected the id of a member.");
        }
        Change change = new Change(nodeId);
        change.await(replica.readBarrier());
        if (newest().ids().contains(nodeId)) {
            change.checkAllNodesFollow(); // A refusal must come before the node loses its vote.
        }
        change.await(replica.removeVoter(nodeId));
        change.progress = "Node " + nodeId + " is no voter, but it may still be in the ring. ";
        change.editList(list -> list.remove(nodeId));
    }

    private MemberList newest() {
        return ring.newest(replica.status().addresses());
    }

    /** One call, with its deadline and its progress. */
    private final class Change {
        private final int nodeId;
        private final long startNanos = System.nanoTime();

        /** Describes what may have changed so far. While it is empty, a failure has had no effect. */
        String progress = "";

        Change(int nodeId) {
            this.nodeId = nodeId;
        }

        /**
         * Commits an edit of the list and waits until this node's links follow it.
         *
         * @param edit returns its argument if the list needs no change. A builder's list then stays out of the log
         */
        void editList(UnaryOperator<MemberList> edit) {
            MemberList next;
            do {
                retry(replica::readBarrier);
                MemberList base = newest();
                next = edit.apply(base);
                if (next.equals(base)) {
                    break;
                }
                checkAllNodesFollow();
            } while (!commit(next));
            if (next.isChanged()) {
                progress = "The members are now " + next + ". ";
            }
            while (!ring.hasApplied(next.version())) {
                if (ring.isClosed() || remainingNanos() <= 0) {
                    throw unknown(CorosyncStatus.LIBRARY, "This node has not applied them; see its log.");
                }
                sleep(POLL_MILLIS);
            }
        }

        /** Returns false if the edit must be made again, for example because another change has taken the version. */
        private boolean commit(MemberList next) {
            try {
                await(replica.changeAddresses(next.toAddresses()));
                while (replica.status().addresses().version() < next.version() && remainingNanos() > 0) {
                    sleep(POLL_MILLIS); // The status may be published just after the result.
                }
            } catch (CorosyncException e) {
                // A node that removes itself may withdraw before it gets the result.
                if (!newest().equals(next)) {
                    if (e instanceof OutcomeUnknownException && progress.isEmpty()) {
                        progress = "The members may become " + next + ". ";
                    }
                    pauseOrThrow(e);
                }
            }
            return newest().equals(next);
        }

        /** A ring cannot form if only some of its nodes have links to a new one. */
        void checkAllNodesFollow() {
            long sinceNanos = System.nanoTime();
            while (true) {
                RingStatus current = ringStatus();
                List<Integer> silent = silentNodes(current.members());
                if (silent.isEmpty()) {
                    return;
                }
                if (current.state() != RingState.OPERATIONAL) {
                    sinceNanos = System.nanoTime(); // A ring that is changing still lists the nodes that have stopped.
                }
                if (System.nanoTime() - sinceNanos > RESPONSE_TIME.toNanos() || remainingNanos() <= 0) {
                    throw current.state() == RingState.OPERATIONAL
                            ? failure(
                                    CorosyncStatus.NOT_SUPPORTED,
                                    "The members cannot be changed, because the nodes " + silent + " cannot do that at"
                                            + " run time. Start every node of the ring with a NodeBuilder.")
                            : failure(CorosyncStatus.TRY_AGAIN, "The ring is changing. Try again when it has formed.");
                }
                sleep(RETRY_DELAY_MILLIS);
            }
        }

        private RingStatus ringStatus() {
            try {
                return ring.ring();
            } catch (ExecutionException | TimeoutException e) {
                throw failure(CorosyncStatus.TRY_AGAIN, "The node does not report its ring: " + e + ".");
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }

        /** Returns the other nodes of the ring that follow the list neither through Raft nor over TCP. */
        private List<Integer> silentNodes(List<Integer> inRing) {
            ReplicaStatus status = replica.status();
            List<Member> withoutMember = newest().members().stream()
                    .filter(node -> node.id() != nodeId && inRing.contains(node.id()))
                    .filter(node -> status.members().stream().noneMatch(member -> member.nodeId() == node.id()))
                    .toList();
            Set<String> responding =
                    ring.call(withoutMember.stream().map(Member::name).toList());
            return withoutMember.stream()
                    .filter(node -> !responding.contains(node.name()))
                    .map(Member::id)
                    .toList();
        }

        /** Repeats a step until the deadline. A new node may need longer to get the state than one operation may take. */
        void retry(Supplier<CompletableFuture<Void>> step) {
            while (true) {
                try {
                    await(step.get());
                    return;
                } catch (CorosyncException e) {
                    pauseOrThrow(e);
                }
            }
        }

        private void pauseOrThrow(CorosyncException failure) {
            if (failure.status() != CorosyncStatus.TRY_AGAIN
                    || remainingNanos() <= TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY_MILLIS)
                    || Thread.currentThread().isInterrupted()) {
                throw failure;
            }
            sleep(RETRY_DELAY_MILLIS);
        }

        void await(CompletableFuture<Void> step) {
            try {
                step.get(remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                throw interrupted();
            } catch (TimeoutException e) {
                throw unknown(
                        CorosyncStatus.LIBRARY,
                        "The change of the members did not complete within " + timeout.toMillis() + " ms.");
            } catch (ExecutionException e) {
                CorosyncException translated = e.getCause() instanceof ReplicationException cause
                        ? translate(cause)
                        : unknown(CorosyncStatus.LIBRARY, String.valueOf(e.getCause()));
                translated.initCause(e.getCause());
                throw translated;
            }
        }

        /** The status TRY_AGAIN marks the failures that may pass. */
        private CorosyncException translate(ReplicationException cause) {
            String message = String.valueOf(cause.getMessage());
            boolean hasLeft = cause.state() == State.CLOSED || cause.state() == State.REJECTED;
            CorosyncStatus status = hasLeft ? CorosyncStatus.BAD_HANDLE : CorosyncStatus.TRY_AGAIN;
            if (cause.kind() == Kind.OUTCOME_UNKNOWN || cause.kind() == Kind.RESULT_LOST) {
                return unknown(status, message);
            }
            return failure(cause.kind() == Kind.INVALID ? CorosyncStatus.INVALID_PARAM : status, message);
        }

        private void sleep(long millis) {
            try {
                Thread.sleep(millis);
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }

        private long remainingNanos() {
            return TimeUnit.NANOSECONDS.convert(timeout) - (System.nanoTime() - startNanos);
        }

        private CorosyncException interrupted() {
            Thread.currentThread().interrupt();
            return unknown(CorosyncStatus.LIBRARY, "The thread was interrupted while the members were being changed.");
        }

        /** Returns the exception for a step that has had no effect, although earlier steps may have had one. */
        private CorosyncException failure(CorosyncStatus status, String message) {
            return progress.isEmpty() ? new NotAppliedException(status, message) : unknown(status, message);
        }

        private CorosyncException unknown(CorosyncStatus status, String message) {
            return new OutcomeUnknownException(status, progress + message + " Repeat the call to complete the change.");
        }
    }
}
