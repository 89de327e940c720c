package carousel.transport.udp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.SocketError;
import carousel.api.internal.os.SocketErrors;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drains the kernel's error queue of one epoll socket (knet-wire 6.2), which Netty does not support. While the queue
 * has an entry, epoll keeps reporting an error. An ICMP error about any peer also fails the next receive or send on the
 * socket. So the queue is drained in these cases:
 *
 * <ul>
 * <li>A receive or send fails with an error that may come from the queue.
 * <li>The socket wakes up with nothing to receive. An entry in the queue causes this at the first gap in the traffic.
 * <li>Periodically under continuous traffic, because {@code sendmmsg} hides the error from Netty if it has already sent
 *     a packet.
 * </ul>
 */
final class ErrorQueue implements PendingErrors {
    /**
     * Maximum number of entries per drain. Only a flood exceeds it, and the rest is then read in the next iteration.
     */
    private static final int READ_LIMIT = 1024;

    /** Under continuous traffic, the queue is drained after this many wake-ups. */
    private static final int WAKE_UPS_PER_DRAIN = 64;

    private static final int IPPROTO_IP = 0;
    private static final int IPPROTO_IPV6 = 41;
    private static final IntegerUnixChannelOption IP_RECVERR =
            new IntegerUnixChannelOption("IP_RECVERR", IPPROTO_IP, 11);
    private static final IntegerUnixChannelOption IPV6_RECVERR =
            new IntegerUnixChannelOption("IPV6_RECVERR", IPPROTO_IPV6, 25);
    private static final IntegerUnixChannelOption SO_ERROR = new IntegerUnixChannelOption("SO_ERROR", 1, 4);

    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private final EpollDatagramChannel channel;
    private final ChannelOption<Integer> receiveErrors;
    private final LinkReports reports;
    private final SocketErrors.Handler handler = this::failed;
    private @Nullable SocketErrors service;
    private int wakeUps;
    private boolean icmpSeen;

    ErrorQueue(EpollDatagramChannel channel, boolean ipv6, LinkReports reports) {
        this.channel = channel;
        this.receiveErrors = ipv6 ? IPV6_RECVERR : IP_RECVERR;
        this.reports = reports;
    }

    /** Sets the service that reads the queue. Null disables the kernel's error queue. */
    void use(@Nullable SocketErrors reader) {
        service = null;
        if (!channel.isOpen()) {
            return;
        }
        try {
            if (reader == null) {
                channel.config().setOption(receiveErrors, 0);
                // Disabling empties the queue, but one error may still be pending on the socket. Reading SO_ERROR
                // clears it.
                channel.config().getOption(SO_ERROR);
            } else {
                channel.config().setOption(receiveErrors, 1);
                service = reader;
            }
        } catch (ChannelException e) {
            LOGGER.warn(
                    "Cannot set the socket option {} on {}: {}",
                    receiveErrors.name(),
                    channel.localAddress(),
                    e.getMessage());
        }
    }

    @Override
    public boolean isInUse() {
        return service != null;
    }

    /**
     * Handles a wake-up of the socket.
     *
     * @param received whether a packet was received
     */
    void wokenUp(boolean received) {
        if (service != null && (!received || ++wakeUps >= WAKE_UPS_PER_DRAIN)) {
            drain();
        }
    }

    @Override
    public boolean drain() {
        SocketErrors reader = service;
        icmpSeen = false;
        wakeUps = 0;
        if (reader != null && channel.isOpen()) {
            reader.read(channel.fd().intValue(), READ_LIMIT, handler);
        }
        return icmpSeen;
    }

    private void failed(SocketError error) {
        if (error.origin() == SocketError.Origin.LOCAL) {
            if (error.errno() == SendFailure.EMSGSIZE) {
                reports.localMtu(error.destination().getAddress(), error.mtuBytes());
            }
            return;
        }
        icmpSeen = true;
        if (error.errno() == SendFailure.EMSGSIZE) {
            reports.tooLongOnPath(error.destination().getAddress(), error.mtuBytes());
        } else if (error.errno() == SendFailure.ECONNREFUSED) {
            reports.refused(error.destination(), SendFailure.reason(error));
        } else if (SendFailure.ofErrno(error.errno()) == SendFailure.UNREACHABLE) {
            reports.unreachable(error.destination().getAddress(), SendFailure.reason(error));
        } else {
            LOGGER.debug("Ignoring the socket error {}", error);
        }
    }
}
