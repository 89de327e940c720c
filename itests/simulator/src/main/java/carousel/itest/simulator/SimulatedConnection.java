package carousel.itest.simulator;

import carousel.text.log.Futures;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Random;

/** A connection of the simulated world: what is written at one end comes in at the other, in order and a little later. It can break without a word. */
final class SimulatedConnection {
    private static final int MAX_DELAY_NANOS = 2_000_000;

    /** Silence after which the real ones give up. */
    static final long SILENCE_NANOS = 5_000_000_000L;

    private final VirtualTime time;
    private final Random random;
    private boolean broken;

    final End parent;
    final End satellite;

    /**
     * A new one.
     *
     * @param parentId makes the address that the satellite sees
     */
    SimulatedConnection(
            VirtualTime time, Random random, int parentId, SimulatedLoop parentLoop, SimulatedLoop satelliteLoop) {
        this.time = time;
        this.random = random;
        parent = new End(parentLoop, 0);
        satellite = new End(satelliteLoop, parentId);
    }

    private long arrivalNanos() {
        return time.nowNanos() + random.nextInt(MAX_DELAY_NANOS);
    }

    /** From now on nothing comes through, and each end finds out by itself. */
    void breakSilently() {
        broken = true;
        for (End end : new End[] {parent, satellite}) {
            end.loop.at(time.nowNanos() + (long) (random.nextDouble() * SILENCE_NANOS), end::closeNow);
        }
    }

    /** Whoever was at one end is gone, and its system says so. */
    void hangUp() {
        parent.arrive(parent::closeNow);
        satellite.arrive(satellite::closeNow);
    }

    boolean isOpen() {
        return !broken && parent.isOpen() && satellite.isOpen();
    }

    /** One end, on the loop of whoever has it. */
    final class End extends EmbeddedChannel {
        private final SimulatedLoop loop;
        private final int peerId;
        private long lastArrivalNanos;

        private End(SimulatedLoop loop, int peerId) {
            this.loop = loop;
            this.peerId = peerId;
            freezeTime(); // the time on the wall has no place here
        }

        boolean isOn(SimulatedLoop other) {
            return loop == other;
        }

        private End peer() {
            return equals(parent) ? satellite : parent;
        }

        private void closeNow() {
            Futures.ignore(close());
        }

        /** Does something at this end, behind all that is on its way. */
        private void arrive(Runnable what) {
            lastArrivalNanos = Math.max(lastArrivalNanos, arrivalNanos());
            loop.at(lastArrivalNanos, () -> {
                if (isOpen() && !broken) {
                    what.run();
                }
            });
        }

        /** The peer has proved itself. */
        void authenticate() {
            arrive(() -> {
                pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
                runPendingTasks();
            });
        }

        @Override
        protected void handleOutboundMessage(Object message) {
            ByteBuf bytes = (ByteBuf) message;
            byte[] copy = ByteBufUtil.getBytes(bytes);
            bytes.release();
            peer().arrive(() -> peer().writeInbound(Unpooled.wrappedBuffer(copy)));
        }

        @Override
        protected void doClose() throws Exception {
            super.doClose();
            peer().arrive(peer()::closeNow);
        }

        @Override
        protected SocketAddress remoteAddress0() {
            try {
                return new InetSocketAddress(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) peerId}), 5405);
            } catch (UnknownHostException e) {
                throw new AssertionError("four bytes are an address", e);
            }
        }
    }
}
