package carousel.service.maglev.internal.common.host;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A socket that reads and changes the kernel's network settings; see netlink(7). Not thread-safe. */
public final class Netlink implements AutoCloseable {
    public static final int AF_INET = 2;
    public static final int AF_INET6 = 10;

    // The flags of a request.
    public static final int ACKNOWLEDGE = 4;
    public static final int DUMP = 0x300;
    public static final int CREATE = 0x400;

    /** The part of the kernel that a socket talks to. */
    public enum Subsystem {
        /** Links, addresses, routes, neighbours and rules; see rtnetlink(7). */
        ROUTING(0),
        NETFILTER(12);

        private final int protocol;

        Subsystem(int protocol) {
            this.protocol = protocol;
        }
    }

    /** Receives the messages of a response. */
    public interface ResponseReader {
        /** Reads the body of one message. The buffer is valid only during the call. */
        void read(ByteBuffer body) throws IOException;
    }

    /** The kinds of routing objects, with the message type that creates one and the length of their fixed header. */
    public enum Kind {
        LINK(16, 16),
        ADDRESS(20, 8),
        ROUTE(24, 12),
        NEIGHBOUR(28, 12),
        RULE(32, 12);

        private final int newType;
        final int headerBytes;

        Kind(int newType, int headerBytes) {
            this.newType = newType;
            this.headerBytes = headerBytes;
        }
    }

    /** The kernel has rejected a request. */
    public static final class RejectedException extends IOException {
        private static final long serialVersionUID = 1;

        public final int errno;

        RejectedException(int errno) {
            super(LibC.strerror(errno));
            this.errno = errno;
        }
    }

    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int NETLINK_LEVEL = 270;
    private static final int STRICT_CHECK = 12;

    // Offsets from the type that creates an object.
    private static final int DELETE = 1;
    private static final int GET = 2;

    // struct nlmsghdr
    private static final int HEADER_BYTES = 16;
    private static final int ERROR = 2;
    private static final int DONE = 3;
    private static final int REQUEST = 1;
    private static final int INTERRUPTED = 0x10;
    private static final int REPLACE = 0x100;

    static final int SEQUENCE_OFFSET = 8;

    /** The kernel copies a request's sequence number into the event. This one is the same in both byte orders. */
    static final int QUIET_SEQUENCE = 0xCA4E4ECA;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_DUMP_ATTEMPTS = 10;

    private final int descriptor;
    private final Memory buffer = new Memory(BUFFER_BYTES);
    private final ByteBuffer bytes = buffer.getByteBuffer(0, BUFFER_BYTES).order(ByteOrder.nativeOrder());

    /** Whether the objects changed during the last dump, which may then have skipped some. */
    private boolean wasInterrupted;

    private int sequence;

    private Netlink(int descriptor) {
        this.descriptor = descriptor;
    }

    public static Netlink open(Subsystem subsystem) throws IOException {
        NativeSocket.loadLibC();
        int descriptor = LibC.socket(NativeSocket.NETLINK, NativeSocket.RAW | CLOSE_ON_EXEC, subsystem.protocol);
        if (descriptor < 0) {
            throw new IOException("Cannot open a netlink socket (" + LibC.strerror(Native.getLastError())
                    + "). Allow the node the address family AF_NETLINK.");
        }
        if (subsystem == Subsystem.ROUTING) {
            // This makes the kernel filter dumps. Linux before 4.20 does not, so callers filter as well.
            LibC.setsockopt(descriptor, NETLINK_LEVEL, STRICT_CHECK, new int[] {1}, Integer.BYTES);
        }
        return new Netlink(descriptor);
    }

    public static int family(InetAddress address) {
        return address instanceof Inet6Address ? AF_INET6 : AF_INET;
    }

    /** Returns all objects of the message's kind and family. */
    public List<NetlinkMessage> dump(NetlinkMessage filter) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                List<NetlinkMessage> found = exchange(filter, GET, DUMP);
                if (!wasInterrupted || attempt == MAX_DUMP_ATTEMPTS) {
                    return found;
                }
            } catch (RejectedException e) {
                if (e.errno == LibC.ENOENT) { // a routing table exists only from its first route on
                    return List.of();
                }
                throw e;
            }
        }
    }

    /** Returns the one object that matches a query. */
    public NetlinkMessage get(NetlinkMessage query) throws IOException {
        // Each pass queries every backend's route, and an acknowledgement would cost another system call for each.
        List<NetlinkMessage> found = exchange(query, GET, 0);
        if (found.isEmpty()) {
            throw new RejectedException(LibC.ENOENT);
        }
        return found.get(0);
    }

    /** Creates an object. A rule is added after all others of its priority, even if an equal one exists. */
    public void add(NetlinkMessage object) throws IOException {
        exchange(object, 0, ACKNOWLEDGE | CREATE);
    }

    public void replace(NetlinkMessage object) throws IOException {
        exchange(object, 0, ACKNOWLEDGE | CREATE | REPLACE);
    }

    /** Replaces an object like {@link #replace}. {@link NetlinkEvents} ignores the event, if it names the request. */
    public void replaceQuietly(NetlinkMessage object) throws IOException {
        sequence = QUIET_SEQUENCE;
        try {
            replace(object);
        } finally {
            sequence = 0;
        }
    }

    public void change(NetlinkMessage object) throws IOException {
        exchange(object, 0, ACKNOWLEDGE);
    }

    /** Deletes the first object that has all the given properties. */
    public void delete(NetlinkMessage object) throws IOException {
        exchange(object, DELETE, ACKNOWLEDGE);
    }

    private List<NetlinkMessage> exchange(NetlinkMessage request, int operation, int flags) throws IOException {
        List<NetlinkMessage> found = new ArrayList<>();
        exchange(request.kind.newType + operation, flags, request.bytes(), body -> {
            byte[] object = new byte[body.remaining()];
            body.get(object);
            found.add(new NetlinkMessage(request.kind, object));
        });
        return found;
    }

    /**
     * Sends a request and reads to the end of the response. The kernel has it ready when the request is sent.
     *
     * @param reader must not use this socket
     * @throws RejectedException if the kernel responds with an error
     */
    public void exchange(int requestType, int flags, ByteBuffer body, ResponseReader reader) throws IOException {
        bytes.clear();
        bytes.putInt(HEADER_BYTES + body.remaining()).putShort((short) requestType);
        bytes.putShort((short) (REQUEST | flags)).putInt(sequence).putInt(0).put(body);
        sendAndReceive(flags, reader);
    }

    private void sendAndReceive(int flags, ResponseReader reader) throws IOException {
        if (LibC.write(descriptor, Pointer.nativeValue(buffer), bytes.position()) < 0) {
            throw new RejectedException(Native.getLastError());
        }
        wasInterrupted = false;
        while (true) {
            int end = receive();
            for (int at = 0; at < end; at += NetlinkMessage.aligned(bytes.getInt(at))) {
                int type = bytes.getShort(at + 4);
                wasInterrupted |= (bytes.getShort(at + 6) & INTERRUPTED) != 0;
                if (type == ERROR || type == DONE) {
                    int errno = -bytes.getInt(at + HEADER_BYTES);
                    if (errno > 0) {
                        throw new RejectedException(errno);
                    }
                    return;
                }
                reader.read(bytes.slice(at + HEADER_BYTES, bytes.getInt(at) - HEADER_BYTES));
            }
            if ((flags & (ACKNOWLEDGE | DUMP)) == 0) {
                return;
            }
        }
    }

    private int receive() throws IOException {
        while (true) {
            long length = LibC.read(descriptor, Pointer.nativeValue(buffer), BUFFER_BYTES);
            if (length >= 0) {
                return (int) length;
            }
            if (Native.getLastError() != LibC.EINTR) {
                throw new IOException("Cannot read from a netlink socket: " + LibC.strerror(Native.getLastError()));
            }
        }
    }

    @Override
    public void close() {
        LibC.close(descriptor);
        buffer.close();
    }
}
