package carousel.service.nozzle.internal;

import carousel.api.internal.os.VirtualInterfaces;
import carousel.api.internal.os.VirtualInterfaces.VirtualInterface;
import carousel.api.loop.EventLoop;
import carousel.api.process.DaemonThreads;
import carousel.loop.PacketBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open virtual interface. A dedicated thread reads the frames that the kernel sends. Frames from other nodes are
 * written to the kernel on the event loop.
 */
final class Nozzle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** How long close() waits for the reader thread, which normally exits within a second. */
    private static final long READER_TIMEOUT_MILLIS = 5000;

    private final NozzleSettings settings;
    private final VirtualInterface device;

    /** Queues frames for the event loop. While it is full, reading pauses and the kernel may drop frames. */
    private final PacketBatches<NozzleSettings> outgoing;

    private final Thread reader;
    private volatile boolean isClosed;

    /** Creates the reader thread. {@code receiver} is called on the event loop with each frame from the kernel. */
    Nozzle(NozzleSettings settings, VirtualInterface device, EventLoop loop, Consumer<ByteBuffer> receiver) {
        this.settings = settings;
        this.device = device;
        outgoing =
                new PacketBatches<>(loop, VirtualInterfaces.MAX_FRAME_BYTES, (source, frame) -> receiver.accept(frame));
        reader = DaemonThreads.create("carousel-nozzle-" + settings.name(), this::run);
    }

    void start() {
        reader.start();
    }

    /** Returns false after the interface has failed, for example because the administrator deleted it. */
    boolean isReading() {
        return reader.isAlive();
    }

    NozzleSettings settings() {
        return settings;
    }

    private void run() {
        try {
            ByteBuffer buffer = outgoing.nextBuffer();
            while (buffer != null) {
                device.await();
                while (buffer != null && device.read(buffer)) {
                    outgoing.add(settings);
                    buffer = outgoing.nextBuffer();
                }
                outgoing.submit();
                buffer = outgoing.nextBuffer();
            }
        } catch (IOException e) {
            if (!isClosed) {
                LOG.error(
                        "Cannot read from the virtual interface {}: {}. Reload the configuration to recreate it.",
                        settings.name(),
                        e.getMessage());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Passes a frame from another node to the kernel. */
    void write(ByteBuffer frame) {
        device.write(frame);
    }

    /**
     * Closes the interface and waits for the reader thread to exit, because the kernel does not remove an interface
     * while a thread still polls it.
     */
    @Override
    public void close() {
        isClosed = true;
        outgoing.close();
        device.close();
        try {
            reader.join(READER_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
