package carousel.service.maglev.internal.balancer.plane;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads IP packets from a pcap file as {@code tcpdump} writes it. Skips frames of other protocols. */
final class CaptureReader {
    private static final int FILE_HEADER_BYTES = 24;
    private static final int RECORD_HEADER_BYTES = 16;
    private static final int MICROSECONDS = 0xa1b2c3d4;
    private static final int NANOSECONDS = 0xa1b23c4d;
    private static final int MAX_RECORD_BYTES = 262_144;
    private static final int ETHERNET = 1;
    private static final int BSD_RAW = 12;
    private static final int RAW = 101;
    private static final int LINUX_COOKED = 113;
    private static final int LINUX_COOKED_2 = 276;
    private static final int IPV4 = 228;
    private static final int IPV6 = 229;
    private static final int ETHERNET_BYTES = 14;
    private static final int COOKED_BYTES = 16;
    private static final int COOKED_2_BYTES = 20;
    private static final int VLAN_BYTES = 4;
    private static final int TYPE_VLAN = 0x8100;
    private static final int TYPE_IPV4 = 0x0800;
    private static final int TYPE_IPV6 = 0x86dd;
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long NANOS_PER_MICRO = 1000;

    private final InputStream input;
    private final ByteOrder order;
    private final int link;
    private final long nanosPerUnit;

    /** A packet with its capture time in nanoseconds since the Unix epoch. */
    record Packet(long nanos, ByteBuffer bytes) {}

    /** Reads the file header. Throws {@link IOException} if the file is not pcap or its link type is unsupported. */
    CaptureReader(InputStream input) throws IOException {
        this.input = input;
        ByteBuffer header = read(FILE_HEADER_BYTES);
        if (header == null) {
            throw new IOException("The file is empty; expected a capture in pcap format.");
        }
        int magic = header.getInt(0);
        boolean isBigEndian = magic == MICROSECONDS || magic == NANOSECONDS;
        order = isBigEndian ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
        magic = header.order(order).getInt(0);
        if (magic != MICROSECONDS && magic != NANOSECONDS) {
            throw new IOException(
                    "The file is not in pcap format; convert a pcapng file with \"tcpdump -r FILE -w NEW\".");
        }
        nanosPerUnit = magic == NANOSECONDS ? 1 : NANOS_PER_MICRO;
        link = header.getInt(20) & 0xffff;
        if (!Set.of(ETHERNET, LINUX_COOKED, LINUX_COOKED_2, RAW, BSD_RAW, IPV4, IPV6)
                .contains(link)) {
            throw new IOException("The capture has link type " + link
                    + ", expected Ethernet (1), IP (101) or Linux cooked (113 or 276).");
        }
    }

    /** Returns the next packet, or null at the end of the file. */
    @Nullable
    Packet next() throws IOException {
        while (true) {
            ByteBuffer header = read(RECORD_HEADER_BYTES);
            if (header == null) {
                return null;
            }
            header.order(order);
            int length = header.getInt(8);
            if (length < 0 || length > MAX_RECORD_BYTES) {
                throw new IOException(
                        "The capture has a packet of " + Integer.toUnsignedString(length) + " bytes; it is damaged.");
            }
            ByteBuffer frame = read(length);
            if (frame == null && length > 0) {
                throw new EOFException("The capture is truncated in the middle of a packet.");
            }
            long nanos = (header.getInt(0) & 0xffff_ffffL) * MICROS_PER_SECOND * NANOS_PER_MICRO
                    + (header.getInt(4) & 0xffff_ffffL) * nanosPerUnit;
            ByteBuffer packet = frame == null ? null : withoutLink(frame);
            if (packet != null) {
                return new Packet(nanos, packet);
            }
        }
    }

    private @Nullable ByteBuffer withoutLink(ByteBuffer frame) {
        if (link == LINUX_COOKED_2) {
            return frame.limit() < COOKED_2_BYTES ? null : payload(frame, 0, COOKED_2_BYTES);
        }
        if (link != ETHERNET && link != LINUX_COOKED) {
            return frame;
        }
        int at = link == ETHERNET ? ETHERNET_BYTES : COOKED_BYTES;
        while (at <= frame.limit() && (frame.getShort(at - 2) & 0xffff) == TYPE_VLAN) {
            at += VLAN_BYTES;
        }
        return at > frame.limit() ? null : payload(frame, at - 2, at);
    }

    /** Returns the frame from {@code start} on if the EtherType at {@code typeAt} is IP, and otherwise null. */
    private static @Nullable ByteBuffer payload(ByteBuffer frame, int typeAt, int start) {
        int type = frame.getShort(typeAt) & 0xffff;
        return type == TYPE_IPV4 || type == TYPE_IPV6 ? frame.position(start).slice() : null;
    }

    /** Reads exactly {@code length} bytes. Returns null at the end of the file. */
    private @Nullable ByteBuffer read(int length) throws IOException {
        byte[] bytes = input.readNBytes(length);
        if (bytes.length == 0) {
            return null;
        }
        if (bytes.length < length) {
            throw new EOFException("The capture is truncated in the middle of a packet.");
        }
        return ByteBuffer.wrap(bytes);
    }
}
