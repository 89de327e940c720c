package carousel.transport.udp.internal;

import carousel.api.internal.os.SocketError;
import io.netty.channel.unix.Errors.NativeIoException;
import java.net.PortUnreachableException;

/** The reasons why the kernel rejects a packet (knet-wire 6.2). */
enum SendFailure {
    /** The packet is longer than the interface allows. */
    TOO_LONG,
    /** The local firewall rejected the packet. This is handled like TOO_LONG, including in path MTU discovery. */
    FILTERED,
    /** The peer is unreachable. */
    UNREACHABLE,
    /** The kernel currently has no buffer space. */
    NO_BUFFER_SPACE,
    /** The request is invalid: segmentation is not supported, or the source address is no longer local. */
    INVALID,
    /** Any other error. The packet is lost. */
    OTHER;

    static final int EMSGSIZE = 90;

    private static final int EPERM = 1;
    private static final int EIO = 5;
    private static final int ENOMEM = 12;
    private static final int EACCES = 13;
    private static final int EINVAL = 22;
    private static final int ENONET = 64;
    private static final int EPROTO = 71;
    private static final int ENOPROTOOPT = 92;
    private static final int EOPNOTSUPP = 95;
    private static final int ENETDOWN = 100;
    private static final int ENETUNREACH = 101;
    private static final int ECONNABORTED = 103;
    private static final int ENOBUFS = 105;
    static final int ECONNREFUSED = 111;
    private static final int EHOSTDOWN = 112;
    private static final int EHOSTUNREACH = 113;

    /** Classifies an exception from Netty's epoll or NIO channels. */
    static SendFailure of(Throwable cause) {
        if (cause instanceof NativeIoException refused) {
            return ofErrno(-refused.expectedErr());
        }
        if (cause instanceof PortUnreachableException) {
            return UNREACHABLE;
        }
        return ofMessage(String.valueOf(cause.getMessage()));
    }

    /** Classifies an errno. For an ICMP error, the kernel derives the errno from the ICMP type and code. */
    static SendFailure ofErrno(int errno) {
        return switch (errno) {
            case EMSGSIZE -> TOO_LONG;
            case EPERM -> FILTERED;
            case EIO, EINVAL -> INVALID;
            case ENOBUFS, ENOMEM -> NO_BUFFER_SPACE;
            case ENONET, ENETDOWN, ENETUNREACH, ECONNABORTED, ECONNREFUSED, EHOSTDOWN, EHOSTUNREACH -> UNREACHABLE;
            default -> OTHER;
        };
    }

    /**
     * Returns whether the error may stem from an ICMP message about another packet, to any peer. These are the errnos
     * that the kernel maps ICMP messages to.
     */
    static boolean mayBeCausedByAnotherPacket(Throwable cause) {
        if (cause instanceof NativeIoException refused) {
            return switch (-refused.expectedErr()) {
                case EACCES,
                        ENONET,
                        EPROTO,
                        EMSGSIZE,
                        ENOPROTOOPT,
                        EOPNOTSUPP,
                        ENETUNREACH,
                        ECONNREFUSED,
                        EHOSTDOWN,
                        EHOSTUNREACH -> true;
                default -> false;
            };
        }
        // Netty's epoll channels throw this for ECONNREFUSED when they send a single packet.
        return cause instanceof PortUnreachableException;
    }

    /** Returns whether the error can only stem from an ICMP message. A send cannot itself detect a closed port. */
    static boolean isIcmpError(Throwable cause) {
        return cause instanceof PortUnreachableException
                || (cause instanceof NativeIoException refused && -refused.expectedErr() == ECONNREFUSED);
    }

    /** Describes an entry of the error queue. */
    static String reason(SocketError error) {
        String name = switch (error.errno()) {
            case ECONNREFUSED -> "Connection refused";
            case EHOSTUNREACH -> "No route to host";
            case ENETUNREACH -> "Network is unreachable";
            case EHOSTDOWN -> "Host is down";
            case ENETDOWN -> "Network is down";
            case ENONET -> "Machine is not on the network";
            case ECONNABORTED -> "Software caused connection abort";
            default -> "Error " + error.errno();
        };
        return name + " (" + (error.origin() == SocketError.Origin.ICMP6 ? "ICMPv6" : "ICMP") + " type " + error.type()
                + " code " + error.code() + ")";
    }

    /** Classifies an error by its message, because NIO does not expose the errno. */
    private static SendFailure ofMessage(String text) {
        if (text.contains("Message too long")) {
            return TOO_LONG;
        }
        if (text.contains("Operation not permitted")) {
            return FILTERED;
        }
        if (text.contains("No buffer space available") || text.contains("Cannot allocate memory")) {
            return NO_BUFFER_SPACE;
        }
        if (text.contains("unreachable")
                || text.contains("No route to host")
                || text.contains("Network is down")
                || text.contains("Host is down")
                || text.contains("Connection refused")) {
            return UNREACHABLE;
        }
        return OTHER;
    }
}
