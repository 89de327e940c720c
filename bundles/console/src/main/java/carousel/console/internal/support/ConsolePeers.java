package carousel.console.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.cpg.PendingRequests;
import carousel.api.process.ThreadPools;
import carousel.common.group.RejoiningSession;
import carousel.common.log.Futures;
import carousel.console.internal.view.ConsoleReport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges messages between the consoles of a ring through a process group. Each call goes to one node, so a node that
 * hangs delays only its own calls. Thread-safe.
 *
 * <p>A message consists of its {@link Kind} (1 byte), the target node (4 bytes; 0 for all), the number of the call (8
 * bytes) and a body.
 */
public final class ConsolePeers implements InternalGroupListener, AutoCloseable {
    static final String GROUP = InternalGroup.CONSOLE.groupName();
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final int ALL = 0;
    private static final int HEADER_BYTES = 13;
    private static final long TIMEOUT_SECONDS = 20;

    public enum Kind {
        /** A broadcast that requests a report from every node while a browser has the console open. */
        POLL('L'),
        /** A broadcast that carries a {@link ConsoleReport}. */
        REPORT('R'),
        /**
         * Requests a node's details if the body is empty, and otherwise the topic that the body names.
         */
        DETAILS('D'),
        PREVIEW('F'),
        PERFORM('P'),
        /** Requests the progress of an action. It goes only to a node whose response to PERFORM had a body. */
        PROGRESS('G'),
        DIAGNOSTICS('E'),
        RESPONSE('a'),
        ERROR('r');

        private final byte code;

        Kind(char code) {
            this.code = (byte) code;
        }
    }

    /** Handles the messages for this node. */
    public interface Handler {
        /** Handles another node's broadcast. Must not block. */
        void broadcastReceived(int nodeId, Kind kind, byte[] body);

        /** Returns the response to a call, or throws a {@link ConsoleException}. May block. */
        byte[] handle(int nodeId, Kind kind, byte[] body);
    }

    private record Response(Kind kind, ByteBuffer body) {}

    private final Handler handler;
    private final Executor handlerThreads;
    private final AtomicLong numbers;
    private final PendingRequests<Integer, Response> calls = new PendingRequests<>(Runnable::run);
    private final RejoiningSession session;
    private final CompletableFuture<Integer> self = new CompletableFuture<>();

    /**
     * @param firstNumber where the numbering of requests starts. It must exceed the numbers that this node used before
     *     its console restarted, because responses to those requests may still arrive
     */
    public ConsolePeers(Handler handler, Executor handlerThreads, long firstNumber) {
        this(
                handler,
                handlerThreads,
                firstNumber,
                (task, delayNanos) -> CompletableFuture.delayedExecutor(
                                delayNanos, TimeUnit.NANOSECONDS, ThreadPools.shared())
                        .execute(task));
    }

    ConsolePeers(Handler handler, Executor handlerThreads, long firstNumber, RejoiningSession.Scheduler rejoins) {
        session = new RejoiningSession(this, rejoins, LOG);
        this.handler = handler;
        this.handlerThreads = handlerThreads;
        numbers = new AtomicLong(firstNumber);
    }

    /** Joins the group, and joins it again whenever the session ends. */
    public void join(Cpg cpg) {
        session.join(listener -> {
            CpgSession joined = cpg.join(GROUP, listener);
            self.complete(joined.self().nodeId());
            return joined;
        });
    }

    /** Returns this node's id, which is known after the first join. */
    public int self() {
        return Blocking.result(self);
    }

    /** Returns the ids of the nodes that run a console. */
    public Set<Integer> nodes() {
        return calls.peers();
    }

    /** Sends a message to all consoles. The future completes when the ring has accepted it. */
    public Future<Void> broadcast(Kind kind, byte[] body) {
        return send(kind, ALL, 0, body);
    }

    /**
     * Sends a request to a node's console and waits for the response. A request to this node is handled directly, so it
     * works without a ring.
     *
     * @throws ConsoleException with {@link ConsoleException#resultUnknown} if the request was sent and has no response
     */
    public byte[] call(int nodeId, Kind kind, byte[] body) {
        if (nodeId == self()) {
            return handler.handle(nodeId, kind, body);
        }
        if (!nodes().contains(nodeId)) {
            throw new ConsoleException("The node's console has stopped.");
        }
        long number = numbers.incrementAndGet();
        Response response;
        try (PendingRequests<Integer, Response>.Request call = calls.open(number)) {
            calls.expect(number, Set.of(nodeId));
            response = Futures.await(
                            send(kind, nodeId, number, body).thenCompose(sent -> call.result()),
                            Duration.ofSeconds(TIMEOUT_SECONDS),
                            cause -> ConsoleException.resultUnknown(ConsoleException.messageOf(cause)),
                            () -> ConsoleException.resultUnknown(
                                    "The node did not respond within " + TIMEOUT_SECONDS + " s."),
                            interrupt -> ConsoleException.resultUnknown("The console is stopping."))
                    .get(nodeId);
        }
        if (response == null) {
            throw ConsoleException.resultUnknown("The node left before it responded.");
        }
        if (response.kind() == Kind.ERROR) {
            throw new ConsoleException(UTF_8.decode(response.body()).toString());
        }
        return response.body().array();
    }

    private CompletableFuture<Void> send(Kind kind, int nodeId, long number, byte[] body) {
        return session.multicast(ByteBuffer.allocate(HEADER_BYTES + body.length)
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
                case RESPONSE, ERROR -> calls.responded(number, from, new Response(kind, ByteBuffer.wrap(body)));
                case DETAILS, PREVIEW, PERFORM, PROGRESS, DIAGNOSTICS ->
                    handlerThreads.execute(() -> respond(from, kind, number, body));
            }
        } catch (RejectedExecutionException e) {
            sendError(from, number, "The node's console is busy; try again.");
        } catch (ConsoleException e) {
            LOG.debug("Dropped a message from node {}: {}", from, e.getMessage());
        }
    }

    private void respond(int from, Kind kind, long number, byte[] body) {
        try {
            Futures.logFailureAtDebug(
                    send(Kind.RESPONSE, from, number, handler.handle(from, kind, body)), LOG, "Sending a response");
        } catch (RuntimeException e) {
            sendError(from, number, ConsoleException.messageOf(e));
        }
    }

    private void sendError(int from, long number, String message) {
        Futures.logFailureAtDebug(send(Kind.ERROR, from, number, message.getBytes(UTF_8)), LOG, "Sending an error");
    }

    @Override
    public void membershipChanged(GroupChange change) {
        calls.setPeers(change.members().stream().map(GroupMember::nodeId).toList());
    }

    @Override
    public void sessionEnded(String reason) {
        LOG.warn("The console has lost contact with the other nodes and is reconnecting. Cause: {}", reason);
        calls.setPeers(Set.of());
    }

    @Override
    public void close() {
        session.close();
        calls.setPeers(Set.of());
    }
}
