package carousel.text.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses numeric addresses as getaddrinfo(3) does, without name resolution. The JDK's parser is unsuitable: it accepts
 * different IPv4 notations, converts IPv4-mapped addresses to IPv4, and requires the interface of a link-local address
 * to exist.
 */
public final class AddressLiteral {
    private static final int IPV4_PARTS = 4;
    private static final int IPV6_GROUPS = 8;
    private static final int MAX_BYTE = 255;
    private static final long MAX_IPV4 = 0xffff_ffffL;

    private static final Pattern DECIMAL = Pattern.compile("[0-9]+");
    private static final Pattern DOTTED_QUAD = Pattern.compile("(?:[0-9]{1,3}[.]){3}[0-9]{1,3}");
    private static final Pattern GROUP = Pattern.compile("[0-9a-fA-F]{1,4}");

    /** A valid Linux interface name, at most 15 bytes long. */
    private static final Pattern INTERFACE = Pattern.compile("[^/:\\s]{1,15}");

    private AddressLiteral() {}

    /** Returns whether the string can only be a host name: it is neither an address nor a malformed IPv6 address. */
    public static boolean isHostName(String text) {
        return !text.isEmpty() && text.indexOf(':') < 0 && parse(text) == null;
    }

    /**
     * Parses an address.
     *
     * @return the address, or null if the string is not one. A link-local address with an interface keeps the string as
     *     its host name, because the interface may not exist yet.
     */
    public static @Nullable InetAddress parse(String text) {
        try {
            return text.indexOf(':') >= 0 ? ipv6(text) : ipv4(text);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("The address has neither 4 nor 16 bytes", e);
        }
    }

    /** Parses one to four numbers. The last number fills all remaining bytes (inet_aton(3)). */
    private static @Nullable InetAddress ipv4(String text) throws UnknownHostException {
        String[] parts = text.split("\\.", -1);
        if (parts.length > IPV4_PARTS) {
            return null;
        }
        long address = 0;
        for (int i = 0; i < parts.length; i++) {
            boolean last = i == parts.length - 1;
            long part = number(parts[i]);
            if (part < 0 || part > (last ? MAX_IPV4 >> (Byte.SIZE * i) : MAX_BYTE)) {
                return null;
            }
            address |= last ? part : part << (Byte.SIZE * (IPV4_PARTS - 1 - i));
        }
        return InetAddress.getByAddress(
                new byte[] {(byte) (address >> 24), (byte) (address >> 16), (byte) (address >> 8), (byte) address});
    }

    /** Parses a C integer: decimal, octal with a leading 0, or hexadecimal with 0x. Returns -1 for anything else. */
    private static long number(String text) {
        boolean hexadecimal = text.startsWith("0x") || text.startsWith("0X");
        int radix = hexadecimal ? 16 : text.startsWith("0") ? 8 : 10;
        String digits = hexadecimal ? text.substring(2) : text;
        if (digits.isEmpty() || digits.charAt(0) == '+' || digits.charAt(0) == '-') {
            return -1;
        }
        try {
            return digits.chars().allMatch(digit -> digit < 128) ? Long.parseLong(digits, radix) : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static @Nullable InetAddress ipv6(String text) throws UnknownHostException {
        int percent = text.indexOf('%');
        byte[] address = groups(percent < 0 ? text : text.substring(0, percent));
        if (address == null) {
            return null;
        }
        Inet6Address plain = Inet6Address.getByAddress(null, address, -1);
        if (percent < 0) {
            return plain;
        }
        String scope = text.substring(percent + 1);
        if (plain.isLinkLocalAddress() || plain.isMCLinkLocal()) {
            return INTERFACE.matcher(scope).matches() ? Inet6Address.getByAddress(text, address, -1) : null;
        }
        return DECIMAL.matcher(scope).matches() ? plain : null;
    }

    /** Parses the eight groups of an IPv6 address like inet_pton(3), including {@code ::} and a final dotted quad. */
    private static byte @Nullable [] groups(String text) {
        int gap = text.indexOf("::");
        byte[] address = new byte[2 * IPV6_GROUPS];
        if (gap < 0) {
            return fill(text, address) == address.length ? address : null;
        }
        byte[] tail = new byte[address.length];
        int headBytes = fill(text.substring(0, gap), address);
        int tailBytes = fill(text.substring(gap + 2), tail);
        if (headBytes < 0 || tailBytes < 0 || headBytes + tailBytes > address.length - 2 || hasQuad(text, gap)) {
            return null;
        }
        System.arraycopy(tail, 0, address, address.length - tailBytes, tailBytes);
        return address;
    }

    /** Returns whether there is a dot before {@code end}. An IPv6 address may have a dotted quad only at its end. */
    private static boolean hasQuad(String text, int end) {
        return text.lastIndexOf('.', end) >= 0;
    }

    /**
     * Writes the parsed groups to the start of the target. Returns the number of bytes, or -1 if the string is
     * malformed.
     */
    private static int fill(String text, byte[] target) {
        if (text.isEmpty()) {
            return 0;
        }
        String[] groups = text.split(":", -1);
        int bytes = 0;
        for (int i = 0; i < groups.length; i++) {
            boolean quad =
                    i == groups.length - 1 && DOTTED_QUAD.matcher(groups[i]).matches();
            int length = quad ? IPV4_PARTS : 2;
            if (bytes + length > target.length) {
                return -1;
            }
            if (quad) {
                for (String part : groups[i].split("\\.", -1)) {
                    int number = Integer.parseInt(part);
                    if (number > MAX_BYTE || (part.length() > 1 && part.charAt(0) == '0')) {
                        return -1;
                    }
                    target[bytes++] = (byte) number;
                }
            } else if (GROUP.matcher(groups[i]).matches()) {
                int number = Integer.parseInt(groups[i], 16);
                target[bytes++] = (byte) (number >> Byte.SIZE);
                target[bytes++] = (byte) number;
            } else {
                return -1;
            }
        }
        return bytes;
    }
}
