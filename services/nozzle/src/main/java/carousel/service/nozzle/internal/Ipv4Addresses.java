package carousel.service.nozzle.internal;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Parses IPv4 addresses as Corosync does with getaddrinfo(3). Java reads octal and hexadecimal forms differently. */
final class Ipv4Addresses {
    private static final String NUMBER = "(0[xX][0-9A-Fa-f]+|[0-9]+)";
    private static final Pattern NUMERIC = Pattern.compile(NUMBER + "(\\." + NUMBER + ")*");

    interface Resolver {
        InetAddress[] resolve(String name) throws UnknownHostException;
    }

    private Ipv4Addresses() {}

    /** Returns the address of a host name or of a numeric form of inet_aton(3); empty if there is none. */
    static OptionalInt parse(String text, Resolver resolver) {
        if (text.contains(":")) {
            return OptionalInt.empty();
        }
        try {
            if (NUMERIC.matcher(text).matches()) {
                return numeric(text.split("\\.", -1));
            }
            return Arrays.stream(resolver.resolve(text))
                    .filter(Inet4Address.class::isInstance)
                    .mapToInt(address -> ByteBuffer.wrap(address.getAddress()).getInt())
                    .findFirst();
        } catch (UnknownHostException | NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    /** Combines the dotted parts of an address. Each is one byte, except the last, which fills the remaining bytes. */
    private static OptionalInt numeric(String[] parts) {
        if (parts.length > Integer.BYTES) {
            return OptionalInt.empty();
        }
        long address = 0;
        for (int i = 0; i < parts.length; i++) {
            int bits = i < parts.length - 1 ? Byte.SIZE : Integer.SIZE - i * Byte.SIZE;
            long value = Long.decode(parts[i]);
            if (value >= 1L << bits) {
                return OptionalInt.empty();
            }
            address = (address << bits) | value;
        }
        return OptionalInt.of((int) address);
    }

    static String format(int address) {
        return (address >>> 24) + "." + ((address >>> 16) & 0xff) + "." + ((address >>> 8) & 0xff) + "."
                + (address & 0xff);
    }
}
