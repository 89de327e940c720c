package carousel.api.internal.os;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Creates virtual Ethernet (TAP) interfaces, whose frames this process reads and writes. A bundle that registers this
 * service provides the capability {@code carousel.os;name=virtual-interfaces}.
 */
@ProviderType
public interface VirtualInterfaces {
    /** The maximum size of a frame, including its headers. */
    int MAX_FRAME_BYTES = 65_536;

    /**
     * Creates an interface that is down and has no addresses. Closing it removes it.
     *
     * @param name the interface name, 1 to 15 bytes
     * @throws SystemCallException if the interface cannot be created, for example because the process lacks privileges
     *     or the name is in use
     */
    VirtualInterface open(String name) throws IOException;

    /** An open TAP interface. One thread may read while another writes. */
    interface VirtualInterface extends AutoCloseable {
        /** Blocks until a frame is available or {@link #close} is called. Call it only from the reading thread. */
        void await();

        /**
         * Reads the next frame from the kernel into the buffer, and advances its position. Does not block.
         *
         * @param frame a buffer with space for {@link VirtualInterfaces#MAX_FRAME_BYTES}
         * @return false if no frame is available
         * @throws IOException if the read fails or the interface is closed
         */
        boolean read(ByteBuffer frame) throws IOException;

        /**
         * Passes a frame to the kernel as if it had arrived from the network. Does not block.
         *
         * @return false if the kernel does not accept the frame, for example because the interface is down
         */
        boolean write(ByteBuffer frame);

        /**
         * Closes the interface. Any thread may call this; the reader's next {@link #read} throws an {@link
         * IOException}.
         */
        @Override
        void close();
    }
}
