package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.ip.Protocol;
import java.util.Set;

/**
 * The settings of a health check.
 *
 * @param port 0 for ICMP, and for a command without a port
 * @param vip the name of the virtual address to check; empty for the default
 * @param rise the number of consecutive successes after which a backend counts as alive
 * @param fall the number of consecutive failures after which it counts as dead
 */
public record Check(
        String name,
        Type type,
        int port,
        Via via,
        String vip,
        Content content,
        int intervalMillis,
        int timeoutMillis,
        int rise,
        int fall) {

    public enum Type {
        TCP(Protocol.TCP),
        HTTP(Protocol.TCP),
        HTTPS(Protocol.TCP),
        UDP(Protocol.UDP),
        DNS(Protocol.UDP),
        ICMP(Protocol.ICMP),
        /** Runs a program that the node's own configuration file names. */
        COMMAND(-1);

        private final int protocol;

        Type(int protocol) {
            this.protocol = protocol;
        }

        /** Returns the IP protocol number, or -1 for a command. */
        int protocol() {
            return protocol;
        }
    }

    /** Specifies where a check is sent. */
    public enum Via {
        /** To the virtual address if it serves the check's port, otherwise as {@link ProbeRunner} describes. */
        AUTO,
        /** Always along the clients' path to the virtual address. */
        VIP,
        /** Always to the backend's own address. */
        BACKEND
    }

    /**
     * What a check sends and expects. Payloads are strings with one ISO 8859-1 character per byte.
     *
     * @param host the HTTP Host header and TLS server name; empty for the backend's address
     * @param statuses the accepted HTTP status codes
     * @param send the payload for TCP and UDP
     * @param expect the bytes that the response or its HTTP body must contain; empty for any
     * @param verify whether HTTPS verifies the server's certificate
     * @param query the name in a DNS query
     * @param queryType the record type in a DNS query
     */
    public record Content(
            String path,
            String host,
            Set<Integer> statuses,
            String send,
            String expect,
            boolean verify,
            String query,
            int queryType) {
        static final Content NONE = new Content("/", "", Set.of(), "", "", false, ".", 0);
    }

    /** Returns whether a virtual address with this protocol and port serves the check's port. 0 matches any. */
    public boolean isServedBy(int protocol, int addressPort) {
        return type != Type.ICMP
                && type != Type.COMMAND
                && (protocol == 0 || protocol == type.protocol())
                && (addressPort == 0 || addressPort == port);
    }

    /** Returns a check with the same timing that only connects or pings. */
    Check reachability(Type newType, int newPort) {
        return new Check(name, newType, newPort, via, vip, Content.NONE, intervalMillis, timeoutMillis, rise, fall);
    }
}
