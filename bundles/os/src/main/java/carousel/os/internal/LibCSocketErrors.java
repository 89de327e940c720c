package carousel.os.internal;

import carousel.api.internal.os.SocketError;
import carousel.api.internal.os.SocketErrors;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads socket error queues with {@code recvmsg(MSG_ERRQUEUE)}. */
public final class LibCSocketErrors extends LibCUser implements SocketErrors {
    private static final int MSG_DONTWAIT = 0x40;
    private static final int MSG_ERRQUEUE = 0x2000;
    private static final Logger LOGGER = LoggerFactory.getLogger("KNET");

    private final ErrorQueueMessage message = new ErrorQueueMessage();
    private final Pointer pointer;
    private final long address;

    /**
     * Creates a reader that can serve any number of sockets.
     *
     * @throws LinkageError if the C library cannot be called
     */
    public LibCSocketErrors() {
        LibC.load();
        pointer = Native.getDirectBufferPointer(message.memory());
        address = Pointer.nativeValue(pointer);
    }

    @Override
    public synchronized int read(int fileDescriptor, int limit, Handler handler) {
        int count = 0;
        while (count < limit) {
            message.prepare(address);
            if (LibC.recvmsg(fileDescriptor, pointer, MSG_ERRQUEUE | MSG_DONTWAIT) < 0) {
                if (Native.getLastError() == LibC.EINTR) {
                    continue;
                }
                return count;
            }
            count++;
            SocketError error = message.error();
            if (error == null) {
                LOGGER.debug("Ignoring an error queue entry that does not describe a packet.");
            } else {
                handler.failed(error);
            }
        }
        return count;
    }
}
