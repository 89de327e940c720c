package carousel.satellite.link;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.MembershipChange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes frames, big endian: the length of the rest (u32), the kind (u8), and that kind's fields. CPG
 * messages keep their ring format.
 */
public final class FrameCodec {
    static final int LENGTH_BYTES = 4;

    private static final int PARENT_HELLO = 1;
    private static final int SATELLITE_HELLO = 2;
    private static final int REJECTION = 3;
    private static final int READY = 4;
    private static final int RING = 5;
    private static final int RING_DONE = 6;
    private static final int DELIVERED = 7;
    private static final int MULTICAST = 8;
    private static final int RESEND_STATE = 9;
    private static final int PING = 10;
    private static final int QUORUM = 11;
    private static final int MEMBERSHIP = 12;
    private static final int REQUEST = 13;
    private static final int RESPONSE = 14;
    private static final int MAP_CHANGE = 15;
    private static final int STANDBY = 16;
    private static final int DATAGRAM = 17;
    static final int CHANGES = 18;
    private static final int REPLACEMENT = 19;
    private static final int SWITCH = 20;
    static final int MESSAGES = 21;
    private static final int MOVE = 22;
    private static final int STAY = 23;
    private static final int MOVED = 24;

    // These kinds follow the kind PING. A receiver takes an unknown one for a keepalive.
    private static final int PING_IDLE_TIMEOUT = 1;
    private static final int PING_RENEWAL_REQUEST = 2;
    private static final int PING_PROBE = 3;

    private FrameCodec() {}

    /** Returns an empty buffer for a frame, which the caller must release. The JDK encrypts heap memory fastest. */
    public static ByteBuf newBuffer(ByteBufAllocator allocator, Frame frame) {
        return allocator.heapBuffer(firstCapacity(frame));
    }

    /** Encodes a frame into a new buffer, which the caller must release. */
    public static ByteBuf encode(ByteBufAllocator allocator, Frame frame) {
        ByteBuf out = newBuffer(allocator, frame);
        append(out, frame);
        return out;
    }

    /** Appends an encoded frame to a buffer. */
    public static void append(ByteBuf out, Frame frame) {
        int start = out.writerIndex();
        put(out.writeInt(0), frame);
        out.setInt(start, out.writerIndex() - start - LENGTH_BYTES);
    }

    private static int firstCapacity(Frame frame) {
        int fields = LENGTH_BYTES + 1 + Integer.BYTES;
        if (frame instanceof Frame.Datagram datagram) {
            return fields + datagram.message().remaining();
        }
        return frame instanceof Frame.Delivered delivered
                ? fields + delivered.message().remaining()
                : frame instanceof Frame.Multicast multicast
                        ? fields + multicast.message().remaining()
                        : 256;
    }

    private static void put(ByteBuf out, Frame frame) {
        switch (frame) {
            case Frame.Delivered delivered ->
                out.writeByte(DELIVERED)
                        .writeInt(delivered.senderNodeId())
                        .writeBytes(delivered.message().duplicate());
            case Frame.Changes changes ->
                out.writeByte(CHANGES).writeBytes(changes.list().duplicate());
            case Frame.Messages messages ->
                out.writeByte(MESSAGES).writeBytes(messages.list().duplicate());
            case Frame.Multicast multicast ->
                out.writeByte(MULTICAST).writeBytes(multicast.message().duplicate());
            case Frame.Datagram datagram ->
                out.writeByte(DATAGRAM).writeBytes(datagram.message().duplicate());
            case Frame.ParentHello hello -> putHello(out.writeByte(PARENT_HELLO), hello);
            case Frame.SatelliteHello hello -> {
                out.writeByte(SATELLITE_HELLO).writeInt(hello.version());
                FrameFields.putText(out, hello.cluster());
                out.writeInt(hello.nodeId());
                FrameFields.putText(out, hello.name());
                FrameFields.putText(out, hello.release());
            }
            case Frame.Rejection rejection -> FrameFields.putText(out.writeByte(REJECTION), rejection.reason());
            case Frame.Ring ring -> {
                out.writeByte(RING);
                FrameFields.putNumbers(out, ring.transitional());
                FrameFields.putNumbers(out, ring.members());
                FrameFields.putRing(out, ring.ring());
            }
            case Frame.Quorum quorum -> VoteFields.putState(out.writeByte(QUORUM), quorum.state());
            case Frame.Membership membership -> {
                MembershipChange change = membership.change();
                FrameFields.putRing(out.writeByte(MEMBERSHIP), change.ring());
                FrameFields.putNumbers(out, change.members());
                FrameFields.putNumbers(out, change.joined());
                FrameFields.putNumbers(out, change.left());
            }
            case Frame.Request request ->
                CallFields.put(out.writeByte(REQUEST).writeInt(request.number()), request.call());
            case Frame.Response response ->
                CallFields.put(out.writeByte(RESPONSE).writeInt(response.number()), response.result());
            case Frame.MapChange change -> {
                CmapEvent event = change.event();
                out.writeByte(MAP_CHANGE)
                        .writeInt(change.track())
                        .writeByte(event.kind().number());
                FrameFields.putText(out, event.key());
                putOptional(out, event.newValue());
                putOptional(out, event.oldValue());
            }
            case Frame.IdleTimeout timeout ->
                out.writeByte(PING).writeByte(PING_IDLE_TIMEOUT).writeLong(timeout.millis());
            case Frame.RenewalRequest _ -> out.writeByte(PING).writeByte(PING_RENEWAL_REQUEST);
            case Frame.Probe _ -> out.writeByte(PING).writeByte(PING_PROBE);
            case Frame.Replacement replacement ->
                out.writeByte(REPLACEMENT).writeInt(replacement.parentId()).writeInt(replacement.satelliteId());
            case Frame.Offer offer -> putHello(out.writeByte(PING).writeByte(PING_PROBE), offer.hello());
            case Frame.Move move -> out.writeByte(MOVE).writeInt(move.parentId());
            case Frame.Stay _ -> out.writeByte(STAY);
            case Frame.Moved _ -> out.writeByte(MOVED);
            case Frame.Switch _ -> out.writeByte(SWITCH);
            case Frame.Standby _ -> out.writeByte(STANDBY);
            case Frame.Ready _ -> out.writeByte(READY);
            case Frame.RingDone _ -> out.writeByte(RING_DONE);
            case Frame.ResendState _ -> out.writeByte(RESEND_STATE);
            default -> out.writeByte(PING);
        }
    }

    private static void putHello(ByteBuf out, Frame.ParentHello hello) {
        out.writeInt(hello.version());
        FrameFields.putText(out, hello.cluster());
        out.writeInt(hello.parentId()).writeInt(hello.satelliteId()).writeBoolean(hello.quorate());
        FrameFields.putRing(out, hello.ring());
        FrameFields.putNumbers(out, hello.members());
    }

    private static void putOptional(ByteBuf out, @Nullable CmapValue value) {
        out.writeBoolean(value != null);
        if (value != null) {
            FrameFields.putValue(out, value);
        }
    }

    /**
     * Decodes a frame from the bytes after its length field.
     *
     * @throws IllegalArgumentException if the frame is malformed
     * @throws IndexOutOfBoundsException if the frame is truncated
     */
    static Frame decode(ByteBuf in) {
        byte kind = in.readByte();
        return switch (kind) {
            case DELIVERED -> new Frame.Delivered(in.readInt(), message(in));
            case CHANGES -> new Frame.Changes(ChangeList.validated(in));
            case MESSAGES -> new Frame.Messages(MessageList.validated(in));
            case MULTICAST -> new Frame.Multicast(message(in));
            case DATAGRAM -> new Frame.Datagram(message(in));
            case PARENT_HELLO -> parentHello(in);
            case SATELLITE_HELLO ->
                new Frame.SatelliteHello(
                        in.readInt(), FrameFields.text(in), in.readInt(), FrameFields.text(in), FrameFields.text(in));
            case REJECTION -> new Frame.Rejection(FrameFields.text(in));
            case STANDBY -> new Frame.Standby();
            case REPLACEMENT -> new Frame.Replacement(in.readInt(), in.readInt());
            case SWITCH -> new Frame.Switch();
            case MOVE -> new Frame.Move(in.readInt());
            case STAY -> new Frame.Stay();
            case MOVED -> new Frame.Moved();
            case READY -> new Frame.Ready();
            case RING -> new Frame.Ring(FrameFields.numbers(in), FrameFields.numbers(in), FrameFields.ring(in));
            case RING_DONE -> new Frame.RingDone();
            case RESEND_STATE -> new Frame.ResendState();
            case PING -> in.isReadable() ? extendedPing(in) : new Frame.Ping();
            case QUORUM -> new Frame.Quorum(VoteFields.state(in));
            case MEMBERSHIP ->
                new Frame.Membership(new MembershipChange(
                        FrameFields.ring(in),
                        FrameFields.numbers(in),
                        FrameFields.numbers(in),
                        FrameFields.numbers(in)));
            case REQUEST -> new Frame.Request(in.readInt(), CallFields.call(in));
            case RESPONSE -> new Frame.Response(in.readInt(), CallFields.result(in));
            case MAP_CHANGE -> {
                int track = in.readInt();
                CmapEvent.Kind change =
                        FrameFields.constant(CmapEvent.Kind.values(), CmapEvent.Kind::number, in.readByte());
                yield new Frame.MapChange(
                        track, new CmapEvent(change, FrameFields.text(in), optional(in), optional(in)));
            }
            default -> throw new IllegalArgumentException("unknown frame kind " + kind);
        };
    }

    private static Frame.ParentHello parentHello(ByteBuf in) {
        return new Frame.ParentHello(
                in.readInt(),
                FrameFields.text(in),
                in.readInt(),
                in.readInt(),
                in.readBoolean(),
                FrameFields.ring(in),
                FrameFields.numbers(in));
    }

    private static Frame extendedPing(ByteBuf in) {
        return switch (in.readByte()) {
            case PING_IDLE_TIMEOUT -> new Frame.IdleTimeout(in.readLong());
            case PING_RENEWAL_REQUEST -> new Frame.RenewalRequest();
            case PING_PROBE -> in.isReadable() ? new Frame.Offer(parentHello(in)) : new Frame.Probe();
            default -> new Frame.Ping();
        };
    }

    private static ByteBuffer message(ByteBuf in) {
        return in.nioBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    private static @Nullable CmapValue optional(ByteBuf in) {
        return in.readBoolean() ? FrameFields.value(in) : null;
    }
}
