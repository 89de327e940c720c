package carousel.service.maglev.internal.balancer.plane;

import carousel.service.maglev.internal.common.host.LibC;
import com.sun.jna.Native;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;

/** Reads and writes packets on a non-blocking TUN descriptor, with one system call per packet. */
sealed interface PacketCalls {
    /** Reads a packet to a memory address. Returns its length, or 0 if none is available. */
    int read(long address, int capacityBytes) throws IOException;

    /** Writes a packet. Returns false if the kernel rejects it. */
    boolean write(long address, int length);

    /**
     * Returns the Netty implementation if its native library is available. Otherwise returns the JNA implementation,
     * which takes about a sixth longer per packet.
     */
    static PacketCalls fastest(int descriptor) {
        return Epoll.isAvailable() ? new ByNetty(new FileDescriptor(descriptor)) : new ByJna(descriptor);
    }

    /** Calls read and write through JNA, which is always available, because opening the TUN device needs it. */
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

    /** Calls read and write through Netty's native library. {@link TunDevice} still owns the descriptor. */
    record ByNetty(FileDescriptor descriptor) implements PacketCalls {
        @Override
        public int read(long address, int capacityBytes) throws IOException {
            return Math.max(0, descriptor.readAddress(address, 0, capacityBytes)); // Netty returns -1 for an empty read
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
