package carousel.console.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
import carousel.console.internal.view.NodeReport;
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
public final class ConsolePeers implements InternalGroupListener, AutoCloseable {
    static final String GROUP = InternalGroup.CONSOLE.groupName();
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final int ALL = 0;
    private static final int HEADER_BYTES = 13;
    private static final long TIMEOUT_SECONDS = 20;

    public enum Kind {
        /** To all: a page is open. */
        POLL('L'),
        /** To all: a {@link NodeReport}. */
        REPORT('R'),
        DETAILS('D'),
        PREVIEW('F'),
        PERFORM('P'),
        DIAGNOSTICS('E'),
        RESPONSE('a'),
        ERROR('r');

        private final byte code;

        Kind(char code) {
            this.code = (byte) code;
        }
    }

    /** This node's console. */
    public interface Handler {
        /** Takes what was told to all; must not wait. */
        void broadcastReceived(int nodeId, Kind kind, byte[] body);

        /** Answers a call, or throws a {@link ConsoleException}; may take its time. */
        byte[] handle(int nodeId, Kind kind, byte[] body);
    }

    private record Call(int nodeId, CompletableFuture<byte[]> answer) {}

    private final Handler handler;
    private final Executor handlerThreads;
    private final AtomicLong numbers;
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final CompletableFuture<CpgSession> session = new CompletableFuture<>();
    private volatile Set<Integer> nodes = Set.of();

    /** @param firstNumber above those of the console that ran here before, whose answers may still come */
    public ConsolePeers(Handler handler, Executor handlerThreads, long firstNumber) {
        this.handler = handler;
        this.handlerThreads = handlerThreads;
        numbers = new AtomicLong(firstNumber);
    }

    public void join(Cpg cpg) {
        session.complete(cpg.join(GROUP, this));
    }

    private int self() {
        return session.join().self().nodeId();
    }

    /** Those with a console. */
    public Set<Integer> nodes() {
        return nodes;
    }

    /** Done when the ring has taken it. */
    public Future<Void> broadcast(Kind kind, byte[] body) {
        return send(kind, ALL, 0, body);
    }

    /** Waits for a node's answer. This node answers without the ring, so also when none comes about. */
    public byte[] call(int nodeId, Kind kind, byte[] body) {
        if (nodeId == self()) {
            return handler.handle(nodeId, kind, body);
        }
        long number = numbers.incrementAndGet();
        Call call = new Call(nodeId, new CompletableFuture<>());
        calls.put(number, call);
        try {
            if (!nodes.contains(nodeId)) {
                throw new ConsoleException("Node " + nodeId + " is not in the ring, or has no console.");
            }
            return Blocking.result(
                    send(kind, nodeId, number, body).thenCompose(sent -> call.answer()),
                    TIMEOUT_SECONDS,
                    "Node " + nodeId);
        } finally {
            calls.remove(number);
        }
    }

    private CompletableFuture<Void> send(Kind kind, int nodeId, long number, byte[] body) {
        return session.join()
                .multicast(ByteBuffer.allocate(HEADER_BYTES + body.length)
                        .put(kind.code)
                        .putInt(nodeId)
                        .putLong(number)
                        .put(body)
                        .flip());
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        int from = sender.nodeId();
        if (message.remaining() < HEADER_BYTES || from == self()) {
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
                case POLL, REPORT -> handler.broadcastReceived(from, kind, body);
                case RESPONSE -> answerTo(from, number).ifPresent(answer -> answer.complete(body));
                case ERROR ->
                    answerTo(from, number)
                            .ifPresent(answer ->
                                    answer.completeExceptionally(new ConsoleException(new String(body, UTF_8))));
                case DETAILS, PREVIEW, PERFORM, DIAGNOSTICS ->
                    handlerThreads.execute(() -> answer(from, kind, number, body));
            }
        } catch (RejectedExecutionException e) {
            refuse(from, number, "The console of node " + self() + " is busy; try again.");
        } catch (ConsoleException e) {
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
            var unused = send(Kind.RESPONSE, from, number, handler.handle(from, kind, body));
        } catch (RuntimeException e) {
            refuse(from, number, ConsoleException.messageOf(e));
        }
    }

    private void refuse(int from, long number, String message) {
        var unused = send(Kind.ERROR, from, number, message.getBytes(UTF_8));
    }

    @Override
    public void membershipChanged(GroupChange change) {
        keepOnly(change.members().stream().map(GroupMember::nodeId).collect(Collectors.toUnmodifiableSet()));
    }

    private void keepOnly(Set<Integer> present) {
        nodes = present;
        for (Call call : calls.values()) {
            if (!present.contains(call.nodeId())) {
                call.answer()
                        .completeExceptionally(
                                new ConsoleException("Node " + call.nodeId() + " left before it answered."));
            }
        }
    }

    @Override
    public void sessionEnded(String reason) {
        LOG.warn("The console hears of no other node until its bundle is started again: {}", reason);
        keepOnly(Set.of());
    }

    @Override
    public void close() {
        session.join().close();
        keepOnly(Set.of());
    }
}
