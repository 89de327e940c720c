package carousel.satellite.link;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.totem.RingId;
import carousel.itest.fuzz.Violation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Fuzzes the frames between a satellite and its parent. The input is the stream after TLS. The decoder may throw only
 * its two documented exceptions, a decoded frame must survive encoding, and a malformed frame must close the
 * connection.
 */
public final class FrameTarget {
    private static final int BACKLOG_BYTES = 1 << 16;

    private FrameTarget() {}

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] stream) {
        boolean isMalformed = hasMalformedFrame(Unpooled.wrappedBuffer(stream));
        EmbeddedChannel channel = new EmbeddedChannel();
        CloseCounter closings = new CloseCounter();
        var _ = LinkChannel.of(channel, new ChannelInboundHandlerAdapter(), BACKLOG_BYTES, closings);
        int half = stream.length / 2;
        channel.writeInbound(
                Unpooled.copiedBuffer(stream, 0, half), Unpooled.copiedBuffer(stream, half, stream.length - half));
        Violation.require(!isMalformed || !channel.isOpen(), "the connection stays open after a malformed frame");
        channel.finishAndReleaseAll();
        Violation.require(closings.count == 1, "the end of the connection was reported " + closings.count + " times");
    }

    private static boolean hasMalformedFrame(ByteBuf stream) {
        while (stream.readableBytes() >= FrameCodec.LENGTH_BYTES) {
            long length = stream.readUnsignedInt();
            if (length > stream.readableBytes()) {
                return false; // incomplete
            }
            Frame frame;
            try {
                frame = FrameCodec.decode(stream.readSlice((int) length));
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                return true;
            }
            byte[] encoded = encode(frame);
            Frame again = FrameCodec.decode(Unpooled.wrappedBuffer(encoded).skipBytes(FrameCodec.LENGTH_BYTES));
            Violation.require(Arrays.equals(encoded, encode(again)), "a frame changes when it is encoded again");
        }
        return false;
    }

    private static byte[] encode(Frame frame) {
        ByteBuf bytes = Unpooled.buffer();
        FrameCodec.append(bytes, frame);
        return ByteBufUtil.getBytes(bytes);
    }

    private static final class CloseCounter implements LinkChannel.Listener {
        int count;

        @Override
        public void authenticated(LinkChannel channel) {}

        @Override
        public void received(LinkChannel channel, Frame frame) {}

        @Override
        public void closed(LinkChannel channel, String reason) {
            count++;
        }
    }

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        RingId ring = new RingId(1, 8);
        List<Integer> members = List.of(1, 2);
        CmapValue text = CmapValue.of("text");
        NodeVotes votes =
                new NodeVotes(2, NodeVotes.State.LEAVING, 1, 3, new NodeVotes.DeviceFlags(true, false, true, false));
        List<Frame> frames = new ArrayList<>(List.of(
                new Frame.ParentHello(Frame.PARENT_VERSION, "cluster", 2, 1001, true, ring, members),
                new Frame.SatelliteHello(Frame.SATELLITE_VERSION, "cluster", 1001, "edge", ""),
                new Frame.Rejection("no"),
                new Frame.Ring(members, members, ring),
                new Frame.Delivered(3, ByteBuffer.allocate(8)),
                new Frame.Messages(ByteBuffer.allocate(192).putShort(188, (short) 2)),
                new Frame.Multicast(ByteBuffer.allocate(8)),
                new Frame.Datagram(ByteBuffer.allocate(8)),
                new Frame.Ping(),
                new Frame.Quorum(new QuorumState(true, false, ring, members)),
                new Frame.Membership(new MembershipChange(ring, members, members, members)),
                new Frame.MapChange(7, new CmapEvent(CmapEvent.Kind.MODIFY, "a.b", text, CmapValue.unsigned64(1)))));
        Stream.of(
                        new Call.Get(CmapMap.STATS, "a.b"),
                        new Call.Put(CmapMap.ICMAP, "a.b", new CmapValue.BinaryValue(new byte[3])),
                        new Call.Adjust(CmapMap.ICMAP, "a.b", -1),
                        new Call.Entries(CmapMap.ICMAP, "a."),
                        new Call.Track(7, CmapMap.ICMAP, "a.", true, 5),
                        new Call.Votes(3))
                .forEach(call -> frames.add(new Frame.Request(12, call)));
        Stream.of(
                        new Result.Failed(CorosyncStatus.NOT_EXIST, "no"),
                        new Result.Keys(new TreeMap<>(Map.of("a.b", text, "a.c", CmapValue.unsigned8(1)))),
                        new Result.Votes(
                                new VotequorumInfo(votes, 5, 4, 3, Set.of(VotequorumInfo.Flag.QUORATE), 1, "device")),
                        new Result.Nodes(List.of(votes)),
                        new Result.Addresses(List.of(InetAddress.getLoopbackAddress())))
                .forEach(result -> frames.add(new Frame.Response(12, result)));
        return frames.stream().map(FrameTarget::encode).toList();
    }
}
