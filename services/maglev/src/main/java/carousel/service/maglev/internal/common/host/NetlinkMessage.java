package carousel.service.maglev.internal.common.host;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The body of a netlink message: a fixed header that begins with the address family, followed by attributes. */
public final class NetlinkMessage {
    private static final int MAX_REQUEST_BYTES = 128;
    private static final int ATTRIBUTE_HEADER_BYTES = 4;
    private static final int TYPE_MASK = 0x3fff;

    final Netlink.Kind kind;
    private final ByteBuffer body;

    /** Starts a request. */
    public NetlinkMessage(Netlink.Kind kind, int family) {
        this(kind, new byte[MAX_REQUEST_BYTES]);
        body.put(0, (byte) family).limit(kind.headerBytes);
    }

    /** Wraps a message from the kernel. */
    NetlinkMessage(Netlink.Kind kind, byte[] bytes) {
        this.kind = kind;
        body = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    public static int aligned(int bytes) {
        return (bytes + 3) & ~3;
    }

    ByteBuffer bytes() {
        return body.duplicate();
    }

    public int byteAt(int offset) {
        return body.get(offset) & 0xff;
    }

    public int shortAt(int offset) {
        return body.getShort(offset) & 0xffff;
    }

    public int intAt(int offset) {
        return body.getInt(offset);
    }

    public NetlinkMessage setByte(int offset, int value) {
        body.put(offset, (byte) value);
        return this;
    }

    public NetlinkMessage setInt(int offset, int value) {
        body.putInt(offset, value);
        return this;
    }

    /** Appends an attribute. */
    public NetlinkMessage with(int type, byte[] value) {
        int at = body.limit();
        int length = ATTRIBUTE_HEADER_BYTES + value.length;
        body.limit(at + aligned(length));
        body.putShort(at, (short) length).putShort(at + 2, (short) type).put(at + ATTRIBUTE_HEADER_BYTES, value);
        return this;
    }

    /** Returns an attribute as the value of an enclosing one. The length of {@code value} must be a multiple of 4. */
    public static byte[] nested(int type, byte[] value) {
        int length = ATTRIBUTE_HEADER_BYTES + value.length;
        return ByteBuffer.allocate(length)
                .order(ByteOrder.nativeOrder())
                .putShort((short) length)
                .putShort((short) type)
                .put(value)
                .array();
    }

    /** Appends an attribute of 32-bit numbers. */
    public NetlinkMessage with(int type, int... values) {
        byte[] bytes = new byte[values.length * Integer.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).asIntBuffer().put(values);
        return with(type, bytes);
    }

    public NetlinkMessage with(int type, String text) {
        return with(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the value of an attribute, or null. */
    public @Nullable ByteBuffer attribute(int type) {
        return attribute(body, kind.headerBytes, type);
    }

    /** Returns the value of an attribute in a list that begins at {@code start}, or null. */
    public static @Nullable ByteBuffer attribute(ByteBuffer list, int start, int type) {
        ByteBuffer headers = list.duplicate().order(ByteOrder.nativeOrder());
        for (int at = start; at + ATTRIBUTE_HEADER_BYTES <= list.limit(); ) {
            int length = Short.toUnsignedInt(headers.getShort(at));
            if (length < ATTRIBUTE_HEADER_BYTES || at + length > list.limit()) {
                break; // The data of another program's netfilter object need not be a list.
            }
            if ((headers.getShort(at + 2) & TYPE_MASK) == type) {
                return list.slice(at + ATTRIBUTE_HEADER_BYTES, length - ATTRIBUTE_HEADER_BYTES)
                        .order(ByteOrder.nativeOrder());
            }
            at += aligned(length);
        }
        return null;
    }

    /** Returns an attribute of 8 or 32 bits, or 0 if it is missing. */
    public int number(int type) {
        ByteBuffer value = attribute(type);
        if (value == null) {
            return 0;
        }
        return value.limit() == 1 ? value.get(0) & 0xff : value.getInt(0);
    }

    /** Returns a string attribute, or an empty string if it is missing. */
    public String text(int type) {
        ByteBuffer value = attribute(type);
        return value == null
                ? ""
                : StandardCharsets.UTF_8.decode(value.limit(value.limit() - 1)).toString();
    }

    /** Returns the IP address in the remaining bytes of an attribute, or null if it is missing or holds none. */
    public static @Nullable InetAddress address(@Nullable ByteBuffer value) {
        if (value == null) {
            return null;
        }
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            return null; // an address of another family
        }
    }
}
