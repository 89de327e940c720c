package carousel.totemudp.internal;

import carousel.api.internal.SocketMarks;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.config.AddressText;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.loop.PacketBatches;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The node's unicast socket and, if configured, its multicast or broadcast socket. A dedicated thread reads them. */
final class UdpSockets implements DatagramSockets {
    private static final Logger LOG = SubsystemLog.of("TOTEM");
    private static final int MAX_DATAGRAM_BYTES = 65_536;

    /** The socket buffer size, which absorbs traffic while the event loop is busy. The kernel may grant less. */
    private static final int BUFFER_BYTES = 1 << 22;

    private final Selector selector;
    private final DatagramChannel own;
    private final @Nullable DatagramChannel group;
    private final PacketBatches<InetSocketAddress> incoming;
    private volatile boolean isClosed;

    /**
     * Opens the sockets.
     *
     * @param marks sets the socket priority; null if the C library cannot be called
     * @throws IOException if an address cannot be used; the message names it, and no socket stays open
     */
    UdpSockets(LinkAddresses addresses, @Nullable SocketMarks marks, EventLoop loop, Receiver receiver)
            throws IOException {
        incoming = new PacketBatches<>(loop, MAX_DATAGRAM_BYTES, receiver::received);
        InetSocketAddress opening = addresses.local();
        selector = Selector.open();
        DatagramChannel first = null;
        DatagramChannel second = null;
        try {
            first = open(familyOf(opening));
            first.bind(opening);
            mark(first, addresses, marks);
            first.register(selector, SelectionKey.OP_READ);
            InetSocketAddress target = addresses.group();
            if (target != null) {
                opening = target;
                second = target.getAddress().isMulticastAddress()
                        ? joinGroup(first, target, addresses)
                        : openBroadcast(first, target, addresses);
                second.register(selector, SelectionKey.OP_READ);
            }
        } catch (IOException | RuntimeException e) {
            close(second);
            close(first);
            selector.close();
            String reason = e.getMessage() == null ? e.toString() : e.getMessage();
            throw new IOException(LinkAddresses.text(opening) + ": " + reason, e);
        }
        own = first;
        group = second;
        ThreadPools.startWhenPossible("carousel-udp-" + addresses.local().getPort(), this::run);
    }

    private static DatagramChannel open(ProtocolFamily family) throws IOException {
        DatagramChannel channel = DatagramChannel.open(family);
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
        channel.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
        return channel;
    }

    private static ProtocolFamily familyOf(InetSocketAddress address) {
        return address.getAddress() instanceof Inet6Address
                ? StandardProtocolFamily.INET6
                : StandardProtocolFamily.INET;
    }

    private static void mark(DatagramChannel sender, LinkAddresses addresses, @Nullable SocketMarks marks)
            throws IOException {
        sender.setOption(StandardSocketOptions.IP_TOS, addresses.typeOfService());
        if (marks == null) {
            return;
        }
        try {
            marks.mark(SocketMarks.UDP, (InetSocketAddress) sender.getLocalAddress(), addresses.typeOfService());
        } catch (IOException e) {
            LOG.warn(
                    "transport: Cannot set the priority of {}: {}",
                    LinkAddresses.text(addresses.local()),
                    e.getMessage());
        }
    }

    /**
     * Joins the multicast group. The node sends from its unicast socket, so that peers see its address, and disables
     * multicast loopback.
     */
    private static DatagramChannel joinGroup(DatagramChannel sender, InetSocketAddress target, LinkAddresses addresses)
            throws IOException {
        NetworkInterface network = interfaceOf(addresses.local().getAddress());
        sender.setOption(StandardSocketOptions.IP_MULTICAST_IF, network);
        sender.setOption(StandardSocketOptions.IP_MULTICAST_TTL, addresses.ttl());
        sender.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, false);
        InetAddress group = target.getAddress();
        if (group instanceof Inet6Address) { // a link-local group can be bound only together with its interface
            group = Inet6Address.getByAddress(null, group.getAddress(), network.getIndex());
        }
        DatagramChannel channel = openShared(familyOf(target), new InetSocketAddress(group, target.getPort()));
        try {
            channel.join(group, network);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Returns the interface of an address. All of 127.0.0.0/8 maps to loopback, which lists only one address. */
    private static NetworkInterface interfaceOf(InetAddress local) throws IOException {
        NetworkInterface network = NetworkInterface.getByInetAddress(local);
        if (network == null && local.isLoopbackAddress()) {
            network = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
        }
        if (network == null) {
            throw new IOException("no network interface has the address " + AddressText.of(local));
        }
        return network;
    }

    /**
     * Opens the socket that receives broadcasts. The JDK cannot bind an IPv4 socket to 255.255.255.255, so this binds
     * an IPv6 socket to the IPv4-mapped address.
     */
    private static DatagramChannel openBroadcast(
            DatagramChannel sender, InetSocketAddress target, LinkAddresses addresses) throws IOException {
        if (addresses.local().getAddress() instanceof Inet6Address) {
            throw new IOException("IPv6 has no broadcast; remove \"broadcast: yes\" to use multicast");
        }
        sender.setOption(StandardSocketOptions.SO_BROADCAST, true);
        try {
            return openShared(StandardProtocolFamily.INET6, target);
        } catch (UnsupportedOperationException e) {
            // Without IPv6, bind the wildcard address instead. The sending socket allows port sharing only during this
            // bind, so that a second node with the same address still fails to bind.
            sender.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            DatagramChannel channel = openShared(StandardProtocolFamily.INET, new InetSocketAddress(target.getPort()));
            sender.setOption(StandardSocketOptions.SO_REUSEADDR, false);
            return channel;
        }
    }

    private static DatagramChannel openShared(ProtocolFamily family, InetSocketAddress address) throws IOException {
        DatagramChannel channel = open(family);
        try {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            return channel.bind(address);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void send(ByteBuffer datagram, InetSocketAddress target) {
        try {
            own.send(datagram.duplicate(), target);
        } catch (IOException e) {
            LOG.debug("transport: Cannot send to {}: {}", target, e.getMessage()); // Totem retransmits it
        }
    }

    private void run() {
        try {
            while (!isClosed) {
                selector.select(this::read);
                incoming.submit();
            }
        } catch (IOException e) {
            LOG.error("transport: Reading the UDP sockets failed. The node receives nothing until you restart it", e);
        } finally {
            close(group);
            close(own);
            close(selector);
        }
    }

    private void read(SelectionKey key) {
        DatagramChannel channel = (DatagramChannel) key.channel();
        try {
            for (ByteBuffer buffer = incoming.nextBuffer(); buffer != null; buffer = incoming.nextBuffer()) {
                if (!(channel.receive(buffer) instanceof InetSocketAddress source)) {
                    return;
                }
                incoming.add(source);
            }
            isClosed = true; // the event loop has stopped
        } catch (IOException e) {
            LOG.debug(
                    "transport: An earlier datagram was not delivered: {}", e.getMessage()); // caused by an ICMP error
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            isClosed = true;
        }
    }

    private static void close(@Nullable AutoCloseable resource) {
        try {
            if (resource != null) {
                resource.close();
            }
        } catch (Exception e) {
            LOG.debug("transport: Cannot close a socket", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        incoming.close();
        selector.wakeup();
    }
}
