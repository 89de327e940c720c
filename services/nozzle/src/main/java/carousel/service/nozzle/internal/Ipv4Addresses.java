package carousel.service.nozzle.internal;

import carousel.text.net.AddressLiteral;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
            // A malformed number must not reach Java's resolver, which would accept some, such as 08.0.0.1.
            Stream<InetAddress> addresses = NUMERIC.matcher(text).matches()
                    ? Stream.ofNullable(AddressLiteral.parse(text))
                    : Arrays.stream(resolver.resolve(text));
            return addresses
                    .filter(Inet4Address.class::isInstance)
                    .mapToInt(address -> ByteBuffer.wrap(address.getAddress()).getInt())
                    .findFirst();
        } catch (UnknownHostException e) {
            return OptionalInt.empty();
        }
    }

    static String format(int address) {
        return (address >>> 24) + "." + ((address >>> 16) & 0xff) + "." + ((address >>> 8) & 0xff) + "."
                + (address & 0xff);
    }
}
