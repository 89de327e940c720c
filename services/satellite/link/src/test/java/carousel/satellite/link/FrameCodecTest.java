package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.totem.RingId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FrameCodecTest {
    private static final RingId RING = new RingId(1, 0x1_0000_0008L);
    private static final NodeVotes NODE = new NodeVotes(
            2, NodeVotes.State.LEAVING, 0xffff_ffffL, 3, new NodeVotes.DeviceFlags(true, false, true, false));

    static Stream<Frame> frames() {
        CmapValue text = CmapValue.of("grün");
        Map<String, CmapValue> values = Map.of(
                "a.text", text,
                "b.small", new CmapValue.IntegerValue(CmapType.INT8, -7),
                "c.large", CmapValue.unsigned64(-1),
                "d.share", new CmapValue.DecimalValue(CmapType.DOUBLE, 0.25),
                "e.bytes", new CmapValue.BinaryValue(new byte[] {0, 1, -1}));
        VotequorumInfo info = new VotequorumInfo(
                NODE, 5, 4, 3, Set.of(VotequorumInfo.Flag.QUORATE, VotequorumInfo.Flag.WAIT_FOR_ALL), 1, "device");
        Stream<Call> calls = Stream.of(
                new Call.Get(CmapMap.STATS, "stats.pg.msg_reserved"),
                new Call.Put(CmapMap.ICMAP, "a.b", text),
                new Call.Put(CmapMap.ICMAP, "a.b", null),
                new Call.Adjust(CmapMap.ICMAP, "a.b", -1),
                new Call.Entries(CmapMap.ICMAP, ""),
                new Call.Track(7, CmapMap.ICMAP, "nodelist.", true, 5),
                new Call.Untrack(7),
                new Call.Votes(3),
                new Call.Nodes(),
                new Call.Addresses(2));
        Stream<Result> results = Stream.of(
                new Result.Failed(CorosyncStatus.NOT_EXIST, "There is no key a.b."),
                new Result.Done(),
                new Result.Value(text),
                new Result.Keys(new TreeMap<>(values)),
                new Result.Votes(info),
                new Result.Nodes(List.of(NODE, NODE)),
                new Result.Addresses(List.of(InetAddress.getLoopbackAddress())));
        return Stream.of(
                        Stream.of(
                                new Frame.ParentHello(1, "cluster", 2, 1001, true, RING, List.of(1, 2)),
                                new Frame.SatelliteHello(1, "cluster", 1001, "edge", ""),
                                new Frame.Offer(new Frame.ParentHello(3, "cluster", 2, 1001, true, RING, List.of(2))),
                                new Frame.Move(2),
                                new Frame.Stay(),
                                new Frame.Moved(),
                                new Frame.Rejection("no"),
                                new Frame.Ready(),
                                new Frame.Ring(List.of(1), List.of(1, 2), RING),
                                new Frame.RingDone(),
                                new Frame.Delivered(3, ByteBuffer.wrap(new byte[] {1, 2, 3})),
                                new Frame.Changes(ByteBuffer.wrap(new byte[] {1, 'g', 0, 1, 0, 0, 0, 3, 0, 0, 0, 7})),
                                new Frame.Messages(ByteBuffer.allocate(190)),
                                new Frame.Multicast(ByteBuffer.wrap(new byte[0])),
                                new Frame.ResendState(),
                                new Frame.Ping(),
                                new Frame.Standby(),
                                new Frame.RenewalRequest(),
                                new Frame.Probe(),
                                new Frame.Replacement(2, 1001),
                                new Frame.Switch(),
                                new Frame.IdleTimeout(30_000),
                                new Frame.Quorum(new QuorumState(true, false, RING, List.of(1, 2))),
                                new Frame.Membership(new MembershipChange(RING, List.of(1, 2), List.of(2), List.of(3))),
                                new Frame.MapChange(
                                        7, new CmapEvent(CmapEvent.Kind.ADD, "a.b", CmapValue.of("x"), null))),
                        calls.map(call -> new Frame.Request(12, call)),
                        results.map(result -> new Frame.Response(12, result)))
                .flatMap(part -> part);
    }

    private static ByteBuf encode(Frame frame) {
        return FrameCodec.encode(UnpooledByteBufAllocator.DEFAULT, frame);
    }

    @ParameterizedTest
    @MethodSource("frames")
    void framesSurviveRoundTrip(Frame frame) {
        ByteBuf bytes = encode(frame);
        assertEquals(bytes.readableBytes() - FrameCodec.LENGTH_BYTES, bytes.readInt());
        assertEquals(frame, FrameCodec.decode(bytes));
        bytes.release();
    }

    /** Whatever comes is a frame or refused, and nothing is allocated that a length only promises. */
    @ParameterizedTest
    @MethodSource("frames")
    void rejectsMalformedFrames(Frame frame) {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            ByteBuf bytes = encode(frame);
            bytes.skipBytes(FrameCodec.LENGTH_BYTES);
            if (round % 3 == 0) {
                bytes.writerIndex(bytes.readerIndex() + random.nextInt(bytes.readableBytes() + 1));
            } else {
                int at = bytes.readerIndex() + random.nextInt(bytes.readableBytes());
                bytes.setByte(at, round % 3 == 1 ? 0xff : random.nextInt());
            }
            try {
                FrameCodec.decode(bytes);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                // refused
            }
            bytes.release();
        }
    }

    @Test
    void rejectsUnknownKind() {
        ByteBuf bytes = UnpooledByteBufAllocator.DEFAULT.buffer().writeByte(99);
        assertThrows(IllegalArgumentException.class, () -> FrameCodec.decode(bytes));
        bytes.release();
    }

    @Test
    void greetingCarriesTheRelease() {
        Frame.SatelliteHello hello = new Frame.SatelliteHello(Frame.MIN_SATELLITE_VERSION, "c", 1001, "edge", "0.8.0");
        ByteBuf bytes = Unpooled.buffer();
        FrameCodec.append(bytes, hello);
        assertEquals(hello, FrameCodec.decode(bytes.skipBytes(FrameCodec.LENGTH_BYTES)));
    }
}
