package carousel.service.nozzle.internal;

import carousel.api.loop.EventLoop;
import carousel.api.os.VirtualInterfaces;
import carousel.api.os.VirtualInterfaces.VirtualInterface;
import carousel.loop.PacketBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open interface. A thread of its own takes what the kernel sends; what comes from other nodes is handed to the kernel on the loop. */
final class Nozzle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** The reader notices a close within a second, also while it waits for a buffer. */
    private static final long READER_TIMEOUT_MILLIS = 5000;

    private final NozzleSettings settings;
    private final VirtualInterface device;

    /** While the loop has them all, nothing is read, and the kernel drops what its own queue has no room for. */
    private final PacketBatches<NozzleSettings> outgoing;

    private final Thread reader;
    private volatile boolean isClosed;

    /** @param receiver gets each frame of the kernel, on the loop */
    Nozzle(NozzleSettings settings, VirtualInterface device, EventLoop loop, Consumer<ByteBuffer> receiver) {
        this.settings = settings;
        this.device = device;
        outgoing =
                new PacketBatches<>(loop, VirtualInterfaces.MAX_FRAME_BYTES, (source, frame) -> receiver.accept(frame));
        reader = new Thread(this::run, "carousel-nozzle-" + settings.name());
        reader.setDaemon(true);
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
                LOG.error("The virtual interface {} cannot be read any more: {}", settings.name(), e.getMessage());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A frame of another node. */
    void write(ByteBuffer frame) {
        device.write(frame);
    }

    /** Waits for the reader, because the kernel keeps the interface and its name while a thread polls it. */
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
