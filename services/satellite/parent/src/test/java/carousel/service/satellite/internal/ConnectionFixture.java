package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.cpg.RelayListener;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.PartialRelay;
import carousel.satellite.link.Frame;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.send.Congestion;
import carousel.service.satellite.internal.send.Outbox;
import carousel.service.satellite.internal.send.Pacer;
import carousel.service.satellite.internal.send.SendBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Creates a parent's connections with a simulated ring, for tests that play the satellites. */
abstract class ConnectionFixture {
    /** The calls to the ring and to the parent, in order. */
    final List<String> log = new ArrayList<>();

    boolean ringIsFull;
    final ManualLoop loop = new ManualLoop();
    final SendBudget budget = new SendBudget(16 << 20);
    private final Outbox.Shared shared = new Outbox.Shared(new Pacer(loop), new Congestion(new Relay()), budget);

    private final class Relay implements PartialRelay {
        @Override
        public void setListener(RelayListener carrier) {}

        @Override
        public void removeListener() {}

        @Override
        public void admit(int nodeId, List<ByteBuffer> joins) {
            if (joins.stream().anyMatch(join -> !join.hasRemaining())) {
                throw new CorosyncException(CorosyncStatus.MESSAGE_ERROR, "A message of a satellite is empty.");
            }
            log.add("admit " + nodeId + " with " + joins.size());
        }

        @Override
        public void resendState(int nodeId) {
            log.add("tell again");
        }

        @Override
        public boolean multicast(int nodeId, ByteBuffer message) {
            if (!message.hasRemaining()) {
                throw new CorosyncException(CorosyncStatus.MESSAGE_ERROR, "A message of a satellite is empty.");
            }
            if (!ringIsFull) {
                log.add("message " + message.get(message.position()));
            }
            return !ringIsFull;
        }

        @Override
        public void setCongested(boolean isCongested) {
            log.add("congested " + isCongested);
        }

        @Override
        public void routeDatagram(int nodeId, ByteBuffer datagram) {
            log.add("datagram from " + nodeId);
        }

        @Override
        public void handOver(int nodeId) {
            log.add("hand over " + nodeId);
        }

        @Override
        public void dismiss(int nodeId, Reason reason) {
            log.add("dismiss " + nodeId + " " + reason);
        }
    }

    private final class Parent implements SatelliteConnection.Owner {
        @Override
        public Frame.ParentHello hello(int satelliteId) {
            return new Frame.ParentHello(1, "cluster", 2, satelliteId, true, RingId.NONE, List.of(2));
        }

        @Override
        public SatelliteConnection.StandbyListener standbyListener() {
            return standby -> {};
        }

        @Override
        public void joined(SatelliteConnection joined) {
            log.add("joined");
        }

        @Override
        public void readyToMove(SatelliteConnection moving, int parentId) {
            log.add("ready to move to " + parentId);
        }

        @Override
        public SatelliteRequestHandler requestHandler(SatelliteConnection asking) {
            return new SatelliteRequestHandler(
                    new ManualLoop(),
                    new SatelliteRequestHandler.Services() {},
                    new SatelliteRights(asking.satellite()),
                    asking::send,
                    (id, key) -> {});
        }

        @Override
        public void lost(SatelliteConnection lost, boolean wasMember, String reason) {
            log.add((wasMember ? "lost: " : "failed: ") + reason);
        }
    }

    SatelliteConnection newConnection(int id) {
        Satellite satellite = new Satellite(id, "edge", new InetSocketAddress(0), List.of(), List.of());
        return new SatelliteConnection(satellite, new Relay(), shared, new Parent());
    }

    /** Removes all frames that were sent to the satellite, and returns them as one string. */
    static String sent(EmbeddedChannel wire) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = wire.readOutbound(); bytes != null; bytes = wire.readOutbound()) {
            text.append(bytes.toString(StandardCharsets.UTF_8));
            bytes.release();
        }
        return text.toString();
    }

    /** Makes a socket take one more write, which never completes. */
    static void fill(EmbeddedChannel socket) {
        socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
                ((ByteBuf) bytes).release();
            }
        });
    }
}
