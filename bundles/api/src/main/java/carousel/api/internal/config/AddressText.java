package carousel.api.internal.config;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Formats addresses as Corosync does with inet_ntop(3). Java's own format does not shorten IPv6 addresses as RFC 5952
 * specifies.
 */
public final class AddressText {
    private AddressText() {}

    /**
     * Returns the interface that the configuration specifies for a link-local address, for example {@code eth0} for
     * {@code fe80::1%eth0}. The interface is stored in the address's host name, because it may not exist yet.
     *
     * @return the interface name or index; empty if none is configured or the address is not IPv6 link-local
     */
    public static String interfaceOf(InetAddress address) {
        if (!address.isLinkLocalAddress() || !(address instanceof Inet6Address)) {
            return "";
        }
        // unlike InetAddress.getHostName, this does no reverse DNS lookup
        String text = new InetSocketAddress(address, 0).getHostString();
        int percent = text.indexOf('%');
        return percent < 0 || text.equals(address.getHostAddress()) ? "" : text.substring(percent + 1);
    }

    /** Returns the numeric form of an address, without the scope. */
    public static String of(InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return address.getHostAddress();
        }
        byte[] bytes = address.getAddress();
        int[] groups = new int[8];
        for (int i = 0; i < groups.length; i++) {
            groups[i] = ((bytes[2 * i] & 0xff) << 8) | (bytes[2 * i + 1] & 0xff);
        }
        int longestStart = 0;
        int longestLength = 1;
        for (int i = 0; i < groups.length; i++) {
            int end = i;
            while (end < groups.length && groups[end] == 0) {
                end++;
            }
            if (end - i > longestLength) {
                longestStart = i;
                longestLength = end - i;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < groups.length; i++) {
            if (longestLength > 1 && i == longestStart) {
                text.append("::");
                i += longestLength - 1;
                continue;
            }
            if (text.length() > 0 && text.charAt(text.length() - 1) != ':') {
                text.append(':');
            }
            boolean isIpv4Within =
                    longestStart == 0 && (longestLength == 6 || (longestLength == 5 && groups[5] == 0xffff));
            if (isIpv4Within && i == 6) {
                return text.append(bytes[12] & 0xff)
                        .append('.')
                        .append(bytes[13] & 0xff)
                        .append('.')
                        .append(bytes[14] & 0xff)
                        .append('.')
                        .append(bytes[15] & 0xff)
                        .toString();
            }
            text.append(Integer.toHexString(groups[i]));
        }
        return text.toString();
    }
}
