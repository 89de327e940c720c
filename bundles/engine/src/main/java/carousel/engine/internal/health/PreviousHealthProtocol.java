package carousel.engine.internal.health;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.common.group.PeerGroup;
import carousel.common.group.PeerReply;
import carousel.common.log.Futures;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * For nodes of 0.8.0: repeats each query of the {@link HealthGroup} in their format, and responds to their queries.
 * They ignore the messages of a {@link PeerGroup}, whose first byte is none of their types. Thread-safe.
 *
 * <p>A message consists of its type (1 byte), the id of the node that asked (4 bytes) and the number of its query (8
 * bytes). A response continues with a {@link NodeHealth}. A repeated query has one more byte, which 0.8.0 does not read,
 * so that newer nodes do not respond twice.
 */
final class PreviousHealthProtocol {
    private static final int QUERY = 1;
    private static final int RESPONSE = 2;
    private static final int HEADER_BYTES = 13;

    private final Consumer<Consumer<PeerReply>> responder;
    private final Map<Long, PeerGroup.Call> calls = new ConcurrentHashMap<>();

    /** Exceeds the numbers from before a restart, whose responses may still arrive. */
    private final AtomicLong numbers = new AtomicLong(TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));

    /** A future, because the first message can arrive before the join has returned. */
    private volatile CompletableFuture<CpgSession> session = new CompletableFuture<>();

    /** @param responder passes this node's report to its argument */
    PreviousHealthProtocol(Consumer<Consumer<PeerReply>> responder) {
        this.responder = responder;
    }

    /** Joins the group, and passes all events except the messages of this protocol on to the listener. */
    CpgSession join(Cpg cpg, GroupListener listener) {
        CompletableFuture<CpgSession> next = new CompletableFuture<>();
        session = next;
        CpgSession joined = cpg.join(InternalGroup.HEALTH.groupName(), new InternalGroupListener() {
            @Override
            public void delivered(GroupMember sender, ByteBuffer message) {
                if (message.remaining() >= HEADER_BYTES && message.get(message.position()) >= 0) {
                    Futures.ignore(next.thenAccept(own -> received(own, sender, new Decoder(message))));
                } else {
                    listener.delivered(sender, message);
                }
            }

            @Override
            public void membershipChanged(GroupChange change) {
                listener.membershipChanged(change);
            }

            @Override
            public void sessionEnded(String reason) {
                listener.sessionEnded(reason);
            }
        });
        next.complete(joined);
        return joined;
    }

    /** Repeats a call, and passes the responses to it until the returned action has run. */
    Runnable ask(PeerGroup.Call call) {
        long number = numbers.incrementAndGet();
        calls.put(number, call);
        Futures.ignore(session.thenCompose(own -> own.multicast(
                header(QUERY, own.self().nodeId(), number).putByte(0).toBuffer())));
        return () -> calls.remove(number);
    }

    private void received(CpgSession own, GroupMember sender, Decoder in) {
        int type = in.getUnsignedByte();
        int askerId = in.getInt();
        long number = in.getLong();
        PeerGroup.Call call = calls.get(number);
        if (type == QUERY && !in.hasRemaining()) {
            responder.accept(reply -> Futures.ignore(own.multicast(header(RESPONSE, sender.nodeId(), number)
                    .putRaw(new Decoder(reply.content()).getRaw(reply.content().remaining()))
                    .toBuffer())));
        } else if (type == RESPONSE && askerId == own.self().nodeId() && call != null) {
            call.accept(sender, PeerReply.of(in.rest()));
        }
    }

    private static Encoder header(int type, int askerId, long number) {
        return new Encoder().putByte(type).putInt(askerId).putLong(number);
    }
}
