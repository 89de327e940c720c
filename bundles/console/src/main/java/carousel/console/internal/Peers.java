package carousel.console.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls between the consoles of a ring, through a process group. Unlike with questions to a whole group, each node's answer counts by itself: one that hangs, or a
 * member that only listens, holds up nothing. A message is its {@link Kind} (1 byte), the node that it is for (4; 0 for all), the call's number (8), and a body.
 */
final class Peers implements InternalGroupListener, AutoCloseable {
    static final String GROUP = InternalGroup.CONSOLE.groupName();
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final int ALL = 0;
    private static final int HEAD_BYTES = 13;
    private static final long PATIENCE_SECONDS = 20;

    enum Kind {
        /** To all: a page is open. */
        LOOK('L'),
        /** To all: a {@link NodeReport}. */
        REPORT('R'),
        DETAILS('D'),
        FORECAST('F'),
        PERFORM('P'),
        EVIDENCE('E'),
        ANSWER('a'),
        REFUSAL('r');

        private final byte code;

        Kind(char code) {
            this.code = (byte) code;
        }
    }

    /** This node's console. */
    interface Local {
        /** Takes what was told to all; must not wait. */
        void heard(int nodeId, Kind kind, byte[] body);

        /** Answers a call, or throws a {@link Refusal}; may take its time. */
        byte[] answer(int nodeId, Kind kind, byte[] body);
    }

    private record Call(int nodeId, CompletableFuture<byte[]> answer) {}

    private final Local local;
    private final Executor answering;
    private final AtomicLong numbers;
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final CompletableFuture<CpgSession> session = new CompletableFuture<>();
    private volatile Set<Integer> nodes = Set.of();

    /** @param firstNumber above those of the console that ran here before, whose answers may still come */
    Peers(Local local, Executor answering, long firstNumber) {
        this.local = local;
        this.answering = answering;
        numbers = new AtomicLong(firstNumber);
    }

    void join(Cpg cpg) {
        session.complete(cpg.join(GROUP, this));
    }

    private int self() {
        return session.join().self().nodeId();
    }

    /** Those with a console. */
    Set<Integer> nodes() {
        return nodes;
    }

    /** Done when the ring has taken it. */
    Future<Void> tell(Kind kind, byte[] body) {
        return send(kind, ALL, 0, body);
    }

    /** Waits for a node's answer. This node answers without the ring, so also when none comes about. */
    byte[] call(int nodeId, Kind kind, byte[] body) {
        if (nodeId == self()) {
            return local.answer(nodeId, kind, body);
        }
        long number = numbers.incrementAndGet();
        Call call = new Call(nodeId, new CompletableFuture<>());
        calls.put(number, call);
        try {
            if (!nodes.contains(nodeId)) {
                throw new Refusal("Node " + nodeId + " is not in the ring, or has no console.");
            }
            return Waiting.result(
                    send(kind, nodeId, number, body).thenCompose(sent -> call.answer()),
                    PATIENCE_SECONDS,
                    "Node " + nodeId);
        } finally {
            calls.remove(number);
        }
    }

    private CompletableFuture<Void> send(Kind kind, int nodeId, long number, byte[] body) {
        return session.join()
                .multicast(ByteBuffer.allocate(HEAD_BYTES + body.length)
                        .put(kind.code)
                        .putInt(nodeId)
                        .putLong(number)
                        .put(body)
                        .flip());
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        int from = sender.nodeId();
        if (message.remaining() < HEAD_BYTES || from == self()) {
            return;
        }
        ByteBuffer bytes = message.slice();
        byte code = bytes.get();
        int target = bytes.getInt();
        long number = bytes.getLong();
        for (Kind kind : Kind.values()) {
            if (kind.code == code && (target == ALL || target == self())) {
                byte[] body = new byte[bytes.remaining()];
                bytes.get(body);
                received(from, kind, number, body);
            }
        }
    }

    private void received(int from, Kind kind, long number, byte[] body) {
        try {
            switch (kind) {
                case LOOK, REPORT -> local.heard(from, kind, body);
                case ANSWER -> answerTo(from, number).ifPresent(answer -> answer.complete(body));
                case REFUSAL ->
                    answerTo(from, number)
                            .ifPresent(answer -> answer.completeExceptionally(new Refusal(new String(body, UTF_8))));
                case DETAILS, FORECAST, PERFORM, EVIDENCE -> answering.execute(() -> answer(from, kind, number, body));
            }
        } catch (RejectedExecutionException e) {
            refuse(from, number, "The console of node " + self() + " is busy; try again.");
        } catch (Refusal e) {
            LOG.debug("A message of node {} is dropped: {}", from, e.getMessage());
        }
    }

    private Optional<CompletableFuture<byte[]>> answerTo(int from, long number) {
        return Optional.ofNullable(calls.get(number))
                .filter(call -> call.nodeId() == from)
                .map(Call::answer);
    }

    private void answer(int from, Kind kind, long number, byte[] body) {
        try {
            var unused = send(Kind.ANSWER, from, number, local.answer(from, kind, body));
        } catch (RuntimeException e) {
            refuse(from, number, Refusal.sentence(e));
        }
    }

    private void refuse(int from, long number, String sentence) {
        var unused = send(Kind.REFUSAL, from, number, sentence.getBytes(UTF_8));
    }

    @Override
    public void membershipChanged(GroupChange change) {
        keepOnly(change.members().stream().map(GroupMember::nodeId).collect(Collectors.toUnmodifiableSet()));
    }

    private void keepOnly(Set<Integer> present) {
        nodes = present;
        for (Call call : calls.values()) {
            if (!present.contains(call.nodeId())) {
                call.answer().completeExceptionally(new Refusal("Node " + call.nodeId() + " left before it answered."));
            }
        }
    }

    @Override
    public void ended(String reason) {
        LOG.warn("The console hears of no other node until its bundle is started again: {}", reason);
        keepOnly(Set.of());
    }

    @Override
    public void close() {
        session.join().close();
        keepOnly(Set.of());
    }
}
