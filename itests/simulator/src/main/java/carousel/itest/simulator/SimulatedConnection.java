package carousel.itest.simulator;

import carousel.common.log.Futures;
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

/**
 * A simulated TCP connection, which delivers data in order after a short delay. It can fail without notifying either
 * end.
 */
final class SimulatedConnection {
    private static final int MAX_DELAY_NANOS = 2_000_000;

    /** The idle timeout of real satellite connections. */
    static final long SILENCE_NANOS = 5_000_000_000L;

    private final VirtualTime time;
    private final Random random;
    private boolean broken;
    private int maxDelayNanos = MAX_DELAY_NANOS;

    final End parent;
    final End satellite;

    /**
     * Creates a connection.
     *
     * @param parentId determines the remote address that the satellite sees
     */
    SimulatedConnection(
            VirtualTime time, Random random, int parentId, SimulatedLoop parentLoop, SimulatedLoop satelliteLoop) {
        this.time = time;
        this.random = random;
        parent = new End(parentLoop, 0);
        satellite = new End(satelliteLoop, parentId);
    }

    private long arrivalNanos() {
        return time.nowNanos() + random.nextInt(maxDelayNanos);
    }

    /** Lets further data take up to this long, as it does with a backlog. */
    void slowDown(int nanos) {
        maxDelayNanos = nanos;
    }

    /** Drops all further data. Each end detects the failure by its own timeout. */
    void breakSilently() {
        broken = true;
        for (End end : new End[] {parent, satellite}) {
            end.loop.at(time.nowNanos() + (long) (random.nextDouble() * SILENCE_NANOS), end::closeNow);
        }
    }

    /** Closes the connection, as the operating system does when the process at one end exits. */
    void hangUp() {
        parent.arrive(parent::closeNow);
        satellite.arrive(satellite::closeNow);
    }

    boolean isOpen() {
        return !broken && parent.isOpen() && satellite.isOpen();
    }

    /** One end of the connection, which runs on its owner's event loop. */
    final class End extends EmbeddedChannel {
        private final SimulatedLoop loop;
        private final int peerId;
        private long lastArrivalNanos;

        private End(SimulatedLoop loop, int peerId) {
            this.loop = loop;
            this.peerId = peerId;
            freezeTime(); // the simulation must not depend on real time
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

        /** Runs a task at this end after all data in flight has arrived. */
        private void arrive(Runnable what) {
            lastArrivalNanos = Math.max(lastArrivalNanos, arrivalNanos());
            loop.at(lastArrivalNanos, () -> {
                if (isOpen() && !broken) {
                    what.run();
                }
            });
        }

        /** Signals that the peer has authenticated. */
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
