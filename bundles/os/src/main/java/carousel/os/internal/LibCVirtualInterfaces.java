package carousel.os.internal;

import carousel.api.internal.os.SystemCallException;
import carousel.api.internal.os.VirtualInterfaces;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** TAP interfaces of the {@code tun} driver, which carry whole Ethernet frames. */
final class LibCVirtualInterfaces extends LibCUser implements VirtualInterfaces {
    private static final int READ_WRITE = 2;
    private static final int NON_BLOCKING = 0x800;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final long SET_INTERFACE = 0x400454CAL;
    private static final short TAP_WITHOUT_PREFIX = 0x1002;
    private static final int REQUEST_BYTES = 40;
    private static final int NAME_BYTES = 15;
    private static final int FLAGS_OFFSET = 16;
    private static final int EINVAL = 22;

    /**
     * Loads the C library.
     *
     * @throws LinkageError if the C library cannot be called
     */
    LibCVirtualInterfaces() {
        LibC.load();
    }

    @Override
    public VirtualInterface open(String name) throws IOException {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        if (text.length == 0 || text.length > NAME_BYTES) {
            throw LibC.failure(EINVAL);
        }
        int device = LibC.open("/dev/net/tun", READ_WRITE | NON_BLOCKING | CLOSE_ON_EXEC, 0);
        if (device < 0) {
            throw LibC.failure();
        }
        try (Memory request = new Memory(REQUEST_BYTES)) {
            request.clear();
            request.write(0, text, 0, text.length);
            request.setShort(FLAGS_OFFSET, TAP_WITHOUT_PREFIX);
            if (LibC.ioctl(device, SET_INTERFACE, Pointer.nativeValue(request)) < 0) {
                throw closeAfterFailure(device);
            }
        }
        int wakeupDescriptor = LibC.eventfd(0, NON_BLOCKING | CLOSE_ON_EXEC);
        if (wakeupDescriptor < 0) {
            throw closeAfterFailure(device);
        }
        return new Tap(device, wakeupDescriptor);
    }

    private static SystemCallException closeAfterFailure(int device) {
        SystemCallException failure = LibC.failure();
        LibC.close(device);
        return failure;
    }

    /**
     * An open TAP device. Frames are copied through direct buffers with known addresses, so calls create no garbage.
     */
    private static final class Tap extends LibCUser implements VirtualInterface {
        private static final int EAGAIN = 11;
        private static final int EBADF = 9;
        private static final short READABLE = 1;
        private static final int POLL_BYTES = 8;

        private final int device;
        private final int wakeupDescriptor;

        /** Two entries for poll(2): the device, and the eventfd that interrupts a wait. */
        private final Memory polled = new Memory(2 * POLL_BYTES);

        private final Memory one = new Memory(Long.BYTES);
        private final ByteBuffer incoming = ByteBuffer.allocateDirect(MAX_FRAME_BYTES);
        private final ByteBuffer outgoing = ByteBuffer.allocateDirect(MAX_FRAME_BYTES);
        private final long incomingAddress = Pointer.nativeValue(Native.getDirectBufferPointer(incoming));
        private final long outgoingAddress = Pointer.nativeValue(Native.getDirectBufferPointer(outgoing));
        private boolean isClosed;

        /**
         * Whether the reader thread is in a system call. The descriptors must stay open until it returns, so that their
         * numbers are not reused.
         */
        private boolean isReading;

        Tap(int device, int wakeupDescriptor) {
            this.device = device;
            this.wakeupDescriptor = wakeupDescriptor;
            polled.clear();
            polled.setInt(0, device);
            polled.setShort(Integer.BYTES, READABLE);
            polled.setInt(POLL_BYTES, wakeupDescriptor);
            polled.setShort(POLL_BYTES + Integer.BYTES, READABLE);
            one.setLong(0, 1);
        }

        @Override
        public void await() {
            if (enter()) {
                LibC.poll(Pointer.nativeValue(polled), 2, -1);
                leave();
            }
        }

        @Override
        public boolean read(ByteBuffer frame) throws IOException {
            if (!enter()) {
                throw LibC.failure(EBADF);
            }
            long length = LibC.read(device, incomingAddress, MAX_FRAME_BYTES);
            int errno = length < 0 ? Native.getLastError() : 0;
            leave();
            if (length < 0) {
                if (errno == EAGAIN || errno == LibC.EINTR) {
                    return false;
                }
                throw LibC.failure(errno);
            }
            frame.put(incoming.clear().limit((int) length));
            return true;
        }

        private synchronized boolean enter() {
            isReading = !isClosed;
            return isReading;
        }

        private synchronized void leave() {
            isReading = false;
            if (isClosed) {
                free();
            }
        }

        @Override
        public synchronized boolean write(ByteBuffer frame) {
            if (isClosed) {
                return false;
            }
            int length = frame.remaining();
            outgoing.clear().put(frame.duplicate());
            return LibC.write(device, outgoingAddress, length) == length;
        }

        @Override
        public synchronized void close() {
            if (isClosed) {
                return;
            }
            isClosed = true;
            if (isReading) {
                LibC.write(wakeupDescriptor, Pointer.nativeValue(one), Long.BYTES);
            } else {
                free();
            }
        }

        private void free() {
            LibC.close(device);
            LibC.close(wakeupDescriptor);
            polled.close();
            one.close();
        }
    }
}
