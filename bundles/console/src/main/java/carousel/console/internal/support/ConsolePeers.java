package carousel.console.internal.support;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroup;
import carousel.common.group.EncryptedCalls;
import carousel.common.group.PeerGroup;
import carousel.common.group.PeerReply;
import carousel.common.group.RejoiningSession;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.console.internal.view.ConsoleReport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges messages between the consoles of a ring. Calls are encrypted. Broadcasts are not, so they must carry neither
 * logs nor actions. A message consists of its {@link Kind} (1 byte) and a body. Thread-safe.
 */
public final class ConsolePeers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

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
        /** Requests the progress of an action. */
        PROGRESS('G'),
        DIAGNOSTICS('E');

        private final byte code;

        Kind(char code) {
            this.code = (byte) code;
        }

        private boolean isBroadcast() {
            return this == POLL || this == REPORT;
        }
    }

    /** Handles the messages for this node. */
    public interface Handler {
        /** Handles another node's broadcast. Must not block. */
        void broadcastReceived(int nodeId, Kind kind, byte[] body);

        /** Returns the response to a call, or throws a {@link ConsoleException}. May block. */
        byte[] handle(int nodeId, Kind kind, byte[] body);
    }

    private record Message(Kind kind, ByteBuffer body) {
        static Optional<Message> read(ByteBuffer bytes) {
            return Stream.of(Kind.values())
                    .filter(kind -> bytes.hasRemaining() && bytes.get(bytes.position()) == kind.code)
                    .findFirst()
                    .map(kind -> new Message(kind, bytes.slice().position(1)));
        }

        ByteBuffer encode() {
            return new Encoder().putByte(kind.code).putRaw(array(body)).toBuffer();
        }
    }

    private final Handler handler;
    private final Executor handlerThreads;
    private final PeerGroup group;
    private final EncryptedCalls calls;
    private final CompletableFuture<Integer> self = new CompletableFuture<>();

    public ConsolePeers(Handler handler, Executor handlerThreads) {
        this(handler, handlerThreads, PeerGroup::runLater);
    }

    ConsolePeers(Handler handler, Executor handlerThreads, RejoiningSession.Scheduler rejoins) {
        this.handler = handler;
        this.handlerThreads = handlerThreads;
        group = new PeerGroup(null, new Events(), rejoins, LOG);
        calls = new EncryptedCalls(group);
    }

    /** Joins the group, and joins it again whenever the session ends. */
    public void join(Cpg cpg) {
        group.join(listener -> {
            CpgSession joined = cpg.join(InternalGroup.CONSOLE.groupName(), listener);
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
        return group.peers().stream().map(GroupMember::nodeId).collect(Collectors.toSet());
    }

    /** Returns whether the ring has yet to accept a message of this console. */
    public boolean isSending() {
        return group.isSending();
    }

    /** Sends an unencrypted message to all other consoles. */
    public void broadcast(Kind kind, byte[] body) {
        if (!kind.isBroadcast()) {
            throw new IllegalArgumentException(kind + " must be sent as a call, which is encrypted.");
        }
        int ownId = self();
        group.sendOneWay(
                group.peers().stream().filter(peer -> peer.nodeId() != ownId).toList(),
                new Message(kind, ByteBuffer.wrap(body)).encode());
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
        GroupMember receiver = group.peers().stream()
                .filter(peer -> peer.nodeId() == nodeId)
                .findFirst()
                .orElseThrow(() -> new ConsoleException("The node's console has stopped."));
        PeerReply reply;
        try {
            reply = calls.call(receiver, new Message(kind, ByteBuffer.wrap(body)).encode(), TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ConsoleException.resultUnknown("The console is stopping.");
        }
        if (reply.isDone()) {
            return array(reply.content());
        }
        throw switch (reply.outcome()) {
            case REPLIED -> new ConsoleException(reply.problem());
            case LEFT -> ConsoleException.resultUnknown("The node left before it responded.");
            case TIMED_OUT ->
                ConsoleException.resultUnknown("The node did not respond within " + TIMEOUT.toSeconds() + " s.");
        };
    }

    private static byte[] array(ByteBuffer bytes) {
        return new Decoder(bytes).getRaw(bytes.remaining());
    }

    @Override
    public void close() {
        group.close();
    }

    private final class Events implements PeerGroup.Handler {
        @Override
        public void requested(GroupMember sender, ByteBuffer request, Consumer<PeerReply> reply) {
            int from = sender.nodeId();
            try {
                if (EncryptedCalls.isCall(request)) {
                    handlerThreads.execute(
                            () -> reply.accept(calls.respond(request, decrypted -> respond(from, decrypted))));
                } else {
                    Message.read(request)
                            .filter(message -> message.kind.isBroadcast())
                            .ifPresent(message -> handler.broadcastReceived(from, message.kind, array(message.body)));
                }
            } catch (RejectedExecutionException e) {
                reply.accept(PeerReply.failed("The node's console is busy; try again."));
            } catch (ConsoleException e) {
                LOG.debug("Dropped a message from node {}: {}", from, e.getMessage());
            }
        }

        private PeerReply respond(int from, ByteBuffer request) {
            try {
                Message message = Message.read(request)
                        .orElseThrow(() -> new ConsoleException("The node's console does not know this request."));
                return PeerReply.of(ByteBuffer.wrap(handler.handle(from, message.kind, array(message.body))));
            } catch (RuntimeException e) {
                return PeerReply.failed(ConsoleException.messageOf(e));
            }
        }

        @Override
        public void sessionEnded(String reason) {
            LOG.warn("The console has lost contact with the other nodes and is reconnecting. Cause: {}", reason);
        }
    }
}
