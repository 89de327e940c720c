package carousel.service.quorum.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.service.LoopCalls;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumInfo.Flag;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.common.listeners.OrderedListeners;
import carousel.common.log.Futures;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs the votequorum calls of applications on the event loop (services reference 4.5 and 4.6). Thread-safe. */
final class VotequorumCalls implements QuorumDevice {
    private static final Logger LOG = SubsystemLog.of("VOTEQ");
    /** The error message while the service is detached. */
    static final String NOT_RUNNING =
            "Votequorum is not available: the node is not running, or quorum.provider is not corosync_votequorum.";

    private static final long MAX_VOTES = 0xffff_ffffL;

    private final LoopCalls calls;
    private final VotequorumService service;
    private final OrderedListeners<VotequorumListener> listeners;

    VotequorumCalls(LoopCalls calls, VotequorumService service, OrderedListeners<VotequorumListener> listeners) {
        this.calls = calls;
        this.service = service;
        this.listeners = listeners;
    }

    /** Runs a query on the event loop. A {@link CorosyncException} from it fails the future. */
    private <T> CompletableFuture<T> query(Function<VotequorumService.Session, T> query) {
        return calls.call((ring, result) -> answer(query, result));
    }

    /** Runs a query that reads the quorum. After a pause, it waits for the renewal of the lease (protocol rule O-10). */
    private <T> CompletableFuture<T> settledQuery(Function<VotequorumService.Session, T> query) {
        return calls.call((ring, result) -> service.whenSettled(() -> answer(query, result)));
    }

    private <T> void answer(Function<VotequorumService.Session, T> query, CompletableFuture<T> result) {
        VotequorumService.Session session = service.session();
        if (session == null) {
            calls.fail(result, CorosyncStatus.LIBRARY, NOT_RUNNING);
            return;
        }
        try {
            calls.complete(result, query.apply(session));
        } catch (CorosyncException e) {
            calls.fail(result, e.status(), String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<@Nullable Void> execute(Consumer<VotequorumService.Session> order) {
        return query(session -> {
            order.accept(session);
            return null;
        });
    }

    CompletableFuture<VotequorumInfo> info(int nodeId) {
        return settledQuery(session -> {
            VoteCount count = session.count();
            return new VotequorumInfo(
                    voter(count, nodeId).snapshot(),
                    count.highestExpected(),
                    count.totalVotes(),
                    count.quorum(),
                    flags(count),
                    count.isDeviceRegistered() ? count.deviceVotes() : 0,
                    session.device().name());
        });
    }

    /** Returns a known node, or this node for the id 0. */
    private static Voter voter(VoteCount count, int nodeId) {
        Voter voter = nodeId == 0 ? count.own() : count.voter(nodeId);
        if (voter == null) {
            throw new CorosyncException(CorosyncStatus.NOT_EXIST, unknown(nodeId));
        }
        return voter;
    }

    private static String unknown(int nodeId) {
        return "Node " + Integer.toUnsignedString(nodeId)
                + " is unknown: it has not been a member since this node started.";
    }

    private Set<Flag> flags(VoteCount count) {
        VoteRules rules = count.rules();
        EnumSet<Flag> flags = EnumSet.noneOf(Flag.class);
        addIf(flags, rules.twoNode(), Flag.TWO_NODE);
        addIf(flags, service.isQuorate(count), Flag.QUORATE);
        addIf(flags, rules.waitForAll(), Flag.WAIT_FOR_ALL);
        addIf(flags, count.isLastManStanding(), Flag.LAST_MAN_STANDING);
        addIf(flags, rules.tieBreaker() != null, Flag.AUTO_TIE_BREAKER);
        addIf(flags, rules.start().allowDownscale(), Flag.ALLOW_DOWNSCALE);
        return Set.copyOf(flags);
    }

    private static void addIf(Set<Flag> flags, boolean isSet, Flag flag) {
        if (isSet) {
            flags.add(flag);
        }
    }

    CompletableFuture<List<NodeVotes>> nodes() {
        return query(session -> session.count().snapshot());
    }

    CompletableFuture<byte[]> extraInformation(int nodeId) {
        return query(
                session -> voter(session.count(), nodeId).extraInformation().clone());
    }

    CompletableFuture<@Nullable Void> setExtraInformation(byte[] information) {
        return setExtraInformation(information, false);
    }

    CompletableFuture<@Nullable Void> setDeviceExtraInformation(byte[] information) {
        return setExtraInformation(information, true);
    }

    private CompletableFuture<@Nullable Void> setExtraInformation(byte[] information, boolean needsDevice) {
        byte[] copy = information.clone();
        return execute(session -> {
            if (copy.length > VoteMessages.MAX_EXTRA_BYTES) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "The extra information has " + copy.length + " bytes, expected at most "
                                + VoteMessages.MAX_EXTRA_BYTES + ".");
            }
            if (needsDevice) {
                session.device().requireRegistered();
            }
            requireCapacity();
            service.setExtraInformation(copy);
        });
    }

    CompletableFuture<@Nullable Void> setExpectedVotes(long expectedVotes) {
        return execute(session -> {
            VoteCount count = session.count();
            requireRange("expected votes", expectedVotes, 1);
            if (!count.isValidExpectedVotes(expectedVotes)) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "Cannot set the expected votes to " + expectedVotes + ": the value must be at least the "
                                + count.totalVotes()
                                + " votes present, and must not make a quorate cluster lose quorum.");
            }
            send(VoteMessages.reconfigure(VoteMessages.PARAM_EXPECTED_VOTES, count.own().nodeId, expectedVotes));
        });
    }

    CompletableFuture<@Nullable Void> setVotes(int nodeId, long votes) {
        return execute(session -> {
            VoteCount count = session.count();
            if (nodeId != 0 && count.voter(nodeId) == null) {
                throw new CorosyncException(CorosyncStatus.NAME_NOT_FOUND, unknown(nodeId));
            }
            requireRange("votes", votes, 0);
            if (!count.isValidNodeVotes(nodeId, votes)) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "Cannot set the votes of node " + Integer.toUnsignedString(nodeId) + " to " + votes
                                + ": the cluster would have no quorum, or the number of votes required for quorum"
                                + " would fall below half of its current value.");
            }
            send(VoteMessages.reconfigure(VoteMessages.PARAM_NODE_VOTES, nodeId, votes));
        });
    }

    CompletableFuture<@Nullable Void> cancelWaitForAll() {
        return execute(session -> send(VoteMessages.reconfigure(
                VoteMessages.PARAM_CANCEL_WAIT_FOR_ALL, session.count().own().nodeId, 0)));
    }

    private static void requireRange(String name, long votes, long min) {
        if (votes < min || votes > MAX_VOTES) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "Cannot set the " + name + " to " + votes + ": expected a number from " + min + " to " + MAX_VOTES
                            + ".");
        }
    }

    private void send(ByteBuffer message) {
        requireCapacity();
        service.send(message);
    }

    private void requireCapacity() {
        if (service.outbox().isFull()) {
            throw new CorosyncException(
                    CorosyncStatus.TRY_AGAIN, "Too many requests are queued for the ring; try again.");
        }
    }

    // ---- the device

    @Override
    public CompletableFuture<Void> register(String name) {
        return calls.call((ring, result) -> {
            VotequorumService.Session session = service.session();
            if (session != null) {
                session.device().register(name, result);
            } else {
                calls.fail(result, CorosyncStatus.LIBRARY, NOT_RUNNING);
            }
        });
    }

    @Override
    public CompletableFuture<Void> unregister(String name) {
        return execute(session -> session.device().unregister(name));
    }

    @Override
    public CompletableFuture<Void> rename(String oldName, String newName) {
        return execute(session -> session.device().rename(oldName, newName));
    }

    @Override
    public CompletableFuture<Void> poll(String name, boolean castVote, RingId ring) {
        return execute(session -> session.device().poll(name, castVote, ring));
    }

    @Override
    public CompletableFuture<Void> masterWins(String name, boolean wins) {
        return execute(session -> session.device().masterWins(name, wins));
    }

    // ---- listeners

    /**
     * Adds a listener. Its initial state is read on the event loop, which also reports changes, so no event is missed
     * or repeated.
     */
    void addListener(VotequorumListener listener) {
        listeners.expect(listener);
        CompletableFuture<@Nullable Void> added = settledQuery(session -> {
            RingId ring = session.count().ring();
            List<Integer> members = List.copyOf(session.count().partition().members());
            boolean quorate = service.isQuorate(session.count());
            List<NodeVotes> nodes = VotequorumService.nodesAndDevice(session);
            Map<Integer, byte[]> extras = new LinkedHashMap<>();
            for (Voter voter : session.count().voters()) {
                if (voter.extraInformation().length > 0) {
                    extras.put(voter.nodeId, voter.extraInformation().clone());
                }
            }
            listeners.begin(listener, target -> {
                if (!ring.equals(RingId.NONE)) {
                    target.nodesChanged(ring, members);
                }
                extras.forEach(target::extraInformationChanged);
                target.quorumChanged(quorate, nodes);
            });
            return null;
        });
        Futures.logFailure(
                added.exceptionally(absent -> {
                    listeners.begin(listener, target -> {}); // the node is not running, so there is no initial state
                    return null;
                }),
                LOG,
                "Adding a votequorum listener");
    }

    void removeListener(VotequorumListener listener) {
        listeners.remove(listener);
    }
}
