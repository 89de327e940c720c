package carousel.service.maglev.internal.balancer.plane;

import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadStartException;
import carousel.service.maglev.internal.balancer.packet.Forwarder;
import carousel.service.maglev.internal.balancer.packet.PacketBatch;
import carousel.service.maglev.internal.balancer.packet.PacketSender;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that passes packets between a TUN device and the forwarder. */
final class TunLoop implements PacketSender {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** The interval for expiring buffered fragments while no packets arrive. */
    private static final int IDLE_MILLIS = 500;

    private final TunDevice device;
    private final Forwarder forwarder;
    private final LongSupplier nanoTime;
    private final Thread thread = DaemonThreads.create("maglev-tun", this::run);

    /** Packets are read into this batch, encapsulated in place and written from it. */
    private final PacketBatch batch = new PacketBatch();

    private final long address = Pointer.nativeValue(Native.getDirectBufferPointer(batch.bytes()));

    /** An off-heap buffer for writing the few packets that are not encapsulated in place in the batch. */
    private final ByteBuffer copy = ByteBuffer.allocateDirect(Forwarder.HEADROOM + PacketBatch.MAX_PACKET_BYTES);

    private final long copyAddress = Pointer.nativeValue(Native.getDirectBufferPointer(copy));

    private final DirectSockets direct = new DirectSockets();
    private final LongAdder received = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder unsent = new LongAdder();
    private final LongAdder batches = new LongAdder();

    private volatile boolean stopped;

    TunLoop(TunDevice device, Forwarder forwarder, LongSupplier nanoTime) {
        this.device = device;
        this.forwarder = forwarder;
        this.nanoTime = nanoTime;
    }

    DirectSockets direct() {
        return direct;
    }

    /**
     * Starts to read the device, unless that has been done before. Until then, the kernel queues the packets.
     *
     * @throws IOException if the thread cannot be started; the call may be repeated
     */
    void start() throws IOException {
        try {
            if (thread.getState() == Thread.State.NEW) {
                thread.start();
            }
        } catch (ThreadStartException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void run() {
        try {
            while (!stopped) {
                boolean isDrained = read();
                if (batch.size() > 0) {
                    received.add(batch.size());
                    batches.increment();
                    forwarder.acceptAll(batch, nanoTime.getAsLong(), this);
                }
                if (isDrained) {
                    device.await(IDLE_MILLIS);
                    forwarder.expire(nanoTime.getAsLong());
                }
            }
        } catch (IOException e) {
            LOG.error("The TUN data plane has stopped forwarding: {}", e.getMessage());
        } finally {
            closeDevice();
        }
    }

    private void closeDevice() {
        device.close();
        direct.close();
    }

    /** Fills the batch. Returns true if the device has no more packets. */
    private boolean read() throws IOException {
        while (batch.hasCapacity()) {
            int length = device.read(address + batch.nextStart(), PacketBatch.MAX_PACKET_BYTES);
            if (length == 0) {
                return true;
            }
            batch.add(length);
            receivedBytes.add(length);
        }
        return false;
    }

    @Override
    public boolean send(ByteBuffer bytes, int start, int end) {
        return count(device.write(nativeAddress(bytes, start, end), end - start));
    }

    @Override
    public boolean sendVia(PackedAddress nextHop, ByteBuffer bytes, int start, int end) {
        return count(direct.send(nextHop, nativeAddress(bytes, start, end), end - start));
    }

    void inject(ByteBuffer packet) {
        device.inject(packet);
    }

    /** Returns the memory address of a packet, after copying it off the heap if necessary. */
    private long nativeAddress(ByteBuffer bytes, int start, int end) {
        if (bytes.isDirect()) {
            return address + start;
        }
        copy.put(start, bytes, start, end - start);
        return copyAddress + start;
    }

    private boolean count(boolean isSent) {
        (isSent ? sent : unsent).increment();
        return isSent;
    }

    /** Returns whether the thread has exited, because of {@link #stop} or because the device was deleted. */
    boolean hasExited() {
        return thread.getState() == Thread.State.TERMINATED;
    }

    /** Sets whether the TUN device continues to exist after this thread closes it. */
    void persist(boolean persistent) throws IOException {
        device.persist(persistent);
    }

    /** Stops the thread and blocks until the device is closed. */
    void stop() {
        stopped = true;
        if (thread.getState() == Thread.State.NEW) {
            closeDevice();
            return;
        }
        device.wake();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void report(Map<String, Long> counters) {
        counters.put("io.rx_packets", received.sum());
        counters.put("io.rx_bytes", receivedBytes.sum());
        counters.put("io.tx_packets", sent.sum());
        counters.put("io.tx_errors", unsent.sum());
        counters.put("io.batches", batches.sum());
    }
}
