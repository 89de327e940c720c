package carousel.text.net;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The addresses on which the satellites of one configuration section listen. */
sealed interface AddressRule {
    /** Returns the default number of satellites in the section. */
    int defaultCount();

    int maxCount();

    /** Returns the address of the satellite with this index, from 0. A host name is left unresolved. */
    InetSocketAddress address(int index, int port);

    /**
     * Parses the key {@code address}.
     *
     * @throws IllegalArgumentException with a message for the user if the key is missing or invalid
     */
    static AddressRule of(@Nullable String text) {
        AddressRule rule = text == null ? null : IpRange.of(text);
        if (rule == null && text != null) {
            rule = HostRange.of(text);
        }
        if (rule == null) {
            throw new IllegalArgumentException("address is " + (text == null ? "missing" : "\"" + text + "\"")
                    + ", expected an IP address, a host, a network like 10.1.0.0/24, or hosts like edge[1-300]");
        }
        return rule;
    }

    /** Consecutive IP addresses: from a start address, or the hosts of a network. */
    record IpRange(BigInteger first, int bytes, int defaultCount, int maxCount) implements AddressRule {
        private static final Pattern FORM = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");

        /**
         * The maximum number of host bits in a network address. A larger network has more hosts than there are node
         * ids.
         */
        private static final int MAX_HOST_BITS = 16;

        private static @Nullable IpRange of(String text) {
            Matcher parts = FORM.matcher(text);
            byte[] address = parts.matches() ? bytesOf(parts.group(1)) : null;
            if (address == null) {
                return null;
            }
            BigInteger number = new BigInteger(1, address);
            if (parts.group(2) == null) {
                return new IpRange(number, address.length, 1, Integer.MAX_VALUE);
            }
            int bits = address.length * Byte.SIZE;
            int hostBits = bits - Integer.parseInt(parts.group(2));
            if (hostBits < 2
                    || hostBits > MAX_HOST_BITS
                    || !number.shiftRight(hostBits).shiftLeft(hostBits).equals(number)) {
                throw new IllegalArgumentException(
                        "address is \"" + text + "\", expected a network address with a prefix length from /"
                                + (bits - MAX_HOST_BITS) + " to /" + (bits - 2));
            }
            int hosts = (1 << hostBits) - 2;
            return new IpRange(number.add(BigInteger.ONE), address.length, hosts, hosts);
        }

        /** Parses four decimal numbers, or an IPv6 address with optional brackets and interface. */
        private static byte @Nullable [] bytesOf(String text) {
            InetAddress address = null;
            if (text.indexOf(':') >= 0) {
                address = AddressLiteral.parse(text.replaceAll("^\\[|(%.*|])$", ""));
            } else if (text.matches("(\\d{1,3}\\.){3}\\d{1,3}")) {
                address = AddressLiteral.parse(text.replaceAll("\\b0+(?=\\d)", ""));
            }
            return address == null ? null : address.getAddress();
        }

        @Override
        public InetSocketAddress address(int index, int port) {
            byte[] sum = first.add(BigInteger.valueOf(index)).toByteArray();
            byte[] address = new byte[bytes];
            int length = Math.min(sum.length, bytes);
            System.arraycopy(sum, sum.length - length, address, bytes - length, length);
            try {
                return new InetSocketAddress(InetAddress.getByAddress(address), port);
            } catch (UnknownHostException e) {
                throw new AssertionError(e); // cannot happen: the length comes from a parsed address
            }
        }
    }

    /**
     * One host name, or a range of numbered host names.
     *
     * @param first the first number as written, including any leading zeros; empty for a single host
     */
    record HostRange(String prefix, String first, String suffix, int defaultCount) implements AddressRule {
        private static final Pattern FORM =
                Pattern.compile("(?=.*[a-zA-Z])([\\w.-]*+)(?:\\[(\\d{1,5})-(\\d{1,5})]([\\w.-]*+))?");

        private static @Nullable HostRange of(String text) {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                return null;
            }
            if (parts.group(2) == null) {
                return new HostRange(text, "", "", 1);
            }
            int count = Integer.parseInt(parts.group(3)) - Integer.parseInt(parts.group(2)) + 1;
            return count < 1 ? null : new HostRange(parts.group(1), parts.group(2), parts.group(4), count);
        }

        @Override
        public int maxCount() {
            return defaultCount;
        }

        @Override
        public InetSocketAddress address(int index, int port) {
            String number = first.isEmpty() ? "" : Integer.toString(Integer.parseInt(first) + index);
            String zeros = "0".repeat(Math.max(0, first.length() - number.length()));
            return InetSocketAddress.createUnresolved(prefix + zeros + number + suffix, port);
        }
    }
}
