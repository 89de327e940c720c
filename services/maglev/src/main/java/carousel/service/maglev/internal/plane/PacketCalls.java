package carousel.service.maglev.internal.plane;

import com.sun.jna.Native;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;

/** Calls read(2) and write(2) on a non-blocking descriptor. Each packet costs these two calls. */
sealed interface PacketCalls {
    /** Reads a packet to a memory address. Returns its length, or 0 if none is available. */
    int read(long address, int capacityBytes) throws IOException;

    /** Writes a packet. Returns false if the kernel rejects it. */
    boolean write(long address, int length);

    /** Uses Netty's native library if available. With JNA a packet takes a sixth longer. */
    static PacketCalls fastest(int descriptor) {
        return Epoll.isAvailable() ? new ByNetty(new FileDescriptor(descriptor)) : new ByJna(descriptor);
    }

    /** Uses JNA, which the device requires anyway. */
    record ByJna(int descriptor) implements PacketCalls {
        @Override
        public int read(long address, int capacityBytes) throws IOException {
            long length = LibC.read(descriptor, address, capacityBytes);
            if (length >= 0) {
                return (int) length;
            }
            int errno = Native.getLastError();
            if (errno != LibC.EAGAIN && errno != LibC.EINTR) {
                throw new IOException(LibC.strerror(errno));
            }
            return 0;
        }

        @Override
        public boolean write(long address, int length) {
            return LibC.write(descriptor, address, length) == length;
        }
    }

    /** Uses Netty. The device still owns and closes the descriptor. */
    record ByNetty(FileDescriptor descriptor) implements PacketCalls {
        @Override
        public int read(long address, int capacityBytes) throws IOException {
            return Math.max(0, descriptor.readAddress(address, 0, capacityBytes)); // -1 means an empty packet
        }

        @Override
        public boolean write(long address, int length) {
            try {
                return descriptor.writeAddress(address, 0, length) == length;
            } catch (IOException e) {
                return false;
            }
        }
    }
}
