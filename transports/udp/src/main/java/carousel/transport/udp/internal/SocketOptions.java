package carousel.transport.udp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.transport.TransportSettings;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Sets the same socket options as libknet (knet-wire 6.1), except those for error reporting, which {@link ErrorQueue}
 * manages.
 *
 * <p>NIO cannot set {@code IP_FREEBIND}, so with NIO an address must exist before it can be bound. On JDK 19 and later,
 * NIO sets the "don't fragment" flag, and the kernel then enforces the path MTU that it knows. On older JDKs the
 * kernel's default path MTU discovery applies.
 */
final class SocketOptions {
    /** The requested size of the socket's receive and send buffers. */
    static final int BUFFER_BYTES = 8_388_608;

    /** Maximum bytes queued in Netty while the socket's send buffer is full. Further packets are dropped. */
    static final int QUEUE_LIMIT_BYTES = 16 << 20;

    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private static final int MIN_BUFFER_BYTES = 131_072;
    private static final int SOL_SOCKET = 1;
    private static final int IPPROTO_IP = 0;
    private static final int IPPROTO_IPV6 = 41;
    private static final int PMTUDISC_PROBE = 3;
    private static final int PRIORITY_INTERACTIVE = 6;
    private static final int TOS_LOW_DELAY = 0x10;
    private static final int DSCP_SHIFT = 2;

    private static final IntegerUnixChannelOption SO_SNDBUFFORCE =
            new IntegerUnixChannelOption("SO_SNDBUFFORCE", SOL_SOCKET, 32);
    private static final IntegerUnixChannelOption SO_RCVBUFFORCE =
            new IntegerUnixChannelOption("SO_RCVBUFFORCE", SOL_SOCKET, 33);
    private static final IntegerUnixChannelOption SO_PRIORITY =
            new IntegerUnixChannelOption("SO_PRIORITY", SOL_SOCKET, 12);
    private static final IntegerUnixChannelOption IP_MTU_DISCOVER =
            new IntegerUnixChannelOption("IP_MTU_DISCOVER", IPPROTO_IP, 10);
    private static final IntegerUnixChannelOption IPV6_MTU_DISCOVER =
            new IntegerUnixChannelOption("IPV6_MTU_DISCOVER", IPPROTO_IPV6, 23);
    private static final IntegerUnixChannelOption IPV6_V6ONLY =
            new IntegerUnixChannelOption("IPV6_V6ONLY", IPPROTO_IPV6, 26);
    private static final IntegerUnixChannelOption IPV6_DONTFRAG =
            new IntegerUnixChannelOption("IPV6_DONTFRAG", IPPROTO_IPV6, 62);

    /** The name of an option in {@code jdk.net.ExtendedSocketOptions}. */
    private static final String IP_DONTFRAGMENT = "IP_DONTFRAGMENT";

    private static final AtomicBoolean CAP_LOGGED = new AtomicBoolean();

    private SocketOptions() {}

    /**
     * Sets all options that a channel needs before it is registered and bound.
     *
     * @throws ChannelException if the kernel rejects an option that affects the packets on the wire
     */
    static void apply(DatagramChannel channel, boolean ipv6, TransportSettings settings) {
        ChannelConfig config = channel.config();
        config.setWriteBufferWaterMark(new WriteBufferWaterMark(QUEUE_LIMIT_BYTES, QUEUE_LIMIT_BYTES));
        setBuffer(config, ChannelOption.SO_RCVBUF, SO_RCVBUFFORCE, isEpoll(channel));
        setBuffer(config, ChannelOption.SO_SNDBUF, SO_SNDBUFFORCE, isEpoll(channel));
        // Set this before the priority, because setting the type of service also changes the priority.
        config.setOption(ChannelOption.IP_TOS, typeOfService(settings));
        if (isEpoll(channel)) {
            config.setOption(EpollChannelOption.IP_FREEBIND, true);
            config.setOption(SO_PRIORITY, PRIORITY_INTERACTIVE);
            if (ipv6) {
                config.setOption(IPV6_V6ONLY, 1);
                config.setOption(IPV6_MTU_DISCOVER, PMTUDISC_PROBE);
                config.setOption(IPV6_DONTFRAG, 1);
            } else {
                config.setOption(IP_MTU_DISCOVER, PMTUDISC_PROBE);
            }
        } else {
            dontFragment(config);
        }
    }

    /** Returns whether a channel uses epoll, without loading Netty's epoll classes, which an application may exclude. */
    static boolean isEpoll(DatagramChannel channel) {
        return channel instanceof UnixChannel;
    }

    /** Sets IP_DONTFRAGMENT. It is looked up by name, because a runtime may lack the module jdk.net. */
    @SuppressWarnings("unchecked") // the JDK documents it as Boolean
    private static void dontFragment(ChannelConfig config) {
        for (ChannelOption<?> option : config.getOptions().keySet()) {
            if (option.name().equals(IP_DONTFRAGMENT)) {
                config.setOption((ChannelOption<Boolean>) option, true);
            }
        }
    }

    private static int typeOfService(TransportSettings settings) {
        return settings.ipDscp() == 0 ? TOS_LOW_DELAY : settings.ipDscp() << DSCP_SHIFT;
    }

    private static void setBuffer(
            ChannelConfig config, ChannelOption<Integer> plain, IntegerUnixChannelOption forced, boolean epoll) {
        requestBuffer(config, plain, BUFFER_BYTES);
        if (bufferBytes(config, plain, epoll) >= BUFFER_BYTES) {
            return;
        }
        if (epoll) {
            try {
                config.setOption(forced, BUFFER_BYTES);
                return;
            } catch (ChannelException e) {
                LOGGER.debug("Cannot set the socket option {}: {}", forced.name(), e.getMessage());
            }
        }
        if (CAP_LOGGED.compareAndSet(false, true)) {
            // This is no warning, because a container cannot change these limits.
            LOGGER.info(
                    "The system caps {} at {} bytes instead of the requested {}, so large bursts of messages are "
                            + "slower. To avoid that, raise net.core.rmem_max and net.core.wmem_max on the host.",
                    plain.name(),
                    bufferBytes(config, plain, epoll),
                    BUFFER_BYTES);
        }
    }

    /** Linux caps a size that is too large, but BSD systems can reject it. */
    private static void requestBuffer(ChannelConfig config, ChannelOption<Integer> option, int bytes) {
        try {
            config.setOption(option, bytes);
        } catch (ChannelException e) {
            if (bytes <= MIN_BUFFER_BYTES) {
                throw e;
            }
            requestBuffer(config, option, bytes / 2);
        }
    }

    /**
     * Returns the granted buffer size. Linux reports twice that value; the JDK corrects for this, but Netty does not.
     */
    static int bufferBytes(ChannelConfig config, ChannelOption<Integer> option, boolean epoll) {
        return epoll ? config.getOption(option) / 2 : config.getOption(option);
    }
}
