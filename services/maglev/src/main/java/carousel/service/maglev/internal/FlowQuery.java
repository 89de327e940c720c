package carousel.service.maglev.internal;

import carousel.api.internal.maglev.ForwardingState;
import carousel.service.maglev.internal.balancer.packet.SyntheticPacket;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The flow that {@code carousel:maglev lookup} looks up, such as {@code 10.9.1.5:51000 192.0.2.10:80 tcp}. IPv6 addresses
 * are in brackets.
 */
record FlowQuery(InetAddress source, int sourcePort, InetAddress destination, int port, int protocol) {
    private static final Pattern ENDPOINT = Pattern.compile("(?:([0-9.]+)|\\[([0-9a-fA-F:.]+)\\]):([0-9]{1,5})");
    private static final int TCP = 6;
    private static final int UDP = 17;

    /** Parses the arguments, and throws {@link IllegalArgumentException} if they are invalid. */
    static FlowQuery parse(String source, String destination, String protocol) {
        if (!protocol.equals("tcp") && !protocol.equals("udp")) {
            throw new IllegalArgumentException("The protocol is \"" + protocol + "\", expected tcp or udp.");
        }
        Matcher from = endpoint(source);
        Matcher to = endpoint(destination);
        FlowQuery query =
                new FlowQuery(address(from), port(from), address(to), port(to), protocol.equals("tcp") ? TCP : UDP);
        if (query.source().getClass() != query.destination().getClass()) {
            throw new IllegalArgumentException(source + " and " + destination + " are of different address families.");
        }
        return query;
    }

    private static Matcher endpoint(String text) {
        Matcher matcher = ENDPOINT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not an address with a port, such as 10.9.1.5:51000 or [2001:db8::5]:51000.");
        }
        return matcher;
    }

    private static InetAddress address(Matcher endpoint) {
        return NumericAddress.parse(endpoint.group(1) == null ? endpoint.group(2) : endpoint.group(1));
    }

    private static int port(Matcher endpoint) {
        int port = Integer.parseInt(endpoint.group(3));
        if (port > 0xffff) {
            throw new IllegalArgumentException("The port is " + port + ", expected at most 65535.");
        }
        return port;
    }

    /** Returns whether a virtual address with NAT matches the flow. */
    boolean usesNat(ForwardingState state) {
        return state.addresses().stream()
                .anyMatch(address -> address.address().equals(destination)
                        && (address.protocol() == 0 || address.protocol() == protocol)
                        && (address.port() == 0 || address.port() == port)
                        && state.poolOf(address).isTranslated());
    }

    /** Builds a sample packet of this flow, as if the connection were already established. */
    ByteBuffer packet() {
        return SyntheticPacket.of(source, sourcePort, destination, port, protocol);
    }
}
