package carousel.transport.udp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.SocketErrors;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportSettings;
import carousel.common.log.Futures;
import carousel.loop.NettyEventLoop;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One bound socket. Links to any number of hosts share it (knet-wire 6.2). */
final class UdpEndpoint implements TransportEndpoint {
    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private final DatagramChannel channel;
    private final boolean ipv6;
    private final NettyEventLoop loop;
    private final DatagramSender sender;
    private final DatagramReceiver receiver;
    private final LinkReports reports;
    private final @Nullable ErrorQueue errorQueue;
    private final Consumer<UdpEndpoint> whenClosed;
    private @Nullable InetSocketAddress localAddress;
    private boolean closed;

    UdpEndpoint(
            DatagramChannel channel,
            boolean ipv6,
            NettyEventLoop loop,
            TransportListener listener,
            Consumer<UdpEndpoint> whenClosed) {
        this.channel = channel;
        this.ipv6 = ipv6;
        this.loop = loop;
        this.whenClosed = whenClosed;
        boolean epoll = SocketOptions.isEpoll(channel);
        ReceiveBuffer receiveBuffer = new ReceiveBuffer(channel.alloc(), epoll);
        channel.config().setRecvByteBufAllocator(receiveBuffer);
        if (epoll) {
            coalesceOnReceive();
        }
        boolean segmentation = epoll && EpollDatagramChannel.isSegmentedDatagramPacketSupported();
        reports = new LinkReports(loop, listener, new InterfaceMtu(loop, this::localAddress));
        errorQueue = epoll ? new ErrorQueue((EpollDatagramChannel) channel, ipv6, reports) : null;
        sender = new DatagramSender(
                channel, loop, reports, errorQueue == null ? PendingErrors.NONE : errorQueue, segmentation);
        receiver = new DatagramReceiver(listener, receiveBuffer, errorQueue);
        channel.pipeline().addLast(receiver);
        channel.closeFuture().addListener(done -> receiver.release());
    }

    /**
     * Configures, registers and binds the socket. May be called from any thread.
     *
     * @throws IOException if the address cannot be bound
     * @throws ChannelException if the kernel rejects an option
     */
    void bind(InetSocketAddress local, TransportSettings settings) throws IOException {
        SocketOptions.apply(channel, ipv6, settings);
        complete(loop.netty().register(channel));
        complete(channel.bind(local));
        localAddress = channel.localAddress();
    }

    @Override
    public InetSocketAddress localAddress() {
        return Objects.requireNonNull(localAddress, "bound");
    }

    @Override
    public TransportLink connect(InetSocketAddress remote) {
        if (remote.isUnresolved()) {
            throw new IllegalArgumentException("The host name of " + remote + " has no address.");
        }
        return new UdpLink(sender, reports, remote);
    }

    /** Closes the socket after flushing the packets already submitted, such as the node's leave message. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        whenClosed.accept(this);
        receiver.close();
        reports.close();
        if (channel.isRegistered()) {
            sender.close();
            Futures.ignore(channel.close());
        } else {
            channel.unsafe().closeForcibly();
            receiver.release();
        }
    }

    /** Sets the service that reads packet errors; null disables error reporting. Call it on the event loop only. */
    void useSocketErrors(@Nullable SocketErrors service) {
        if (errorQueue != null && !closed) {
            errorQueue.use(service);
        }
    }

    NettyEventLoop loop() {
        return loop;
    }

    DatagramSender sender() {
        return sender;
    }

    /** Waits for an operation. On the event loop there is no need to wait, because Netty completes it synchronously. */
    private void complete(ChannelFuture operation) throws IOException {
        if (!loop.inEventLoop()) {
            operation.awaitUninterruptibly();
        }
        if (!operation.isSuccess()) {
            Throwable cause = operation.cause();
            throw cause instanceof IOException refused ? refused : new IOException(String.valueOf(cause), cause);
        }
    }

    /**
     * Lets the kernel merge consecutive packets from one sender into one read (UDP_GRO), if it supports that. Netty
     * splits them again by the segment size that {@code recvmsg} reports. Batched reads with {@code recvmmsg} stay off,
     * because Netty 4.2.18 loses the segment size with them.
     */
    private void coalesceOnReceive() {
        try {
            channel.config().setOption(EpollChannelOption.UDP_GRO, true);
        } catch (ChannelException e) {
            LOGGER.debug("Cannot enable UDP_GRO, so packets are received individually: {}", e.getMessage());
        }
    }
}
