package carousel.totemudp.internal;

import static carousel.totemudp.internal.LinkAddresses.text;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.internal.knet.Links;
import carousel.api.knet.LinkStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Sends the ring's datagrams without knet framing or heartbeats, so only Totem's timeouts detect a failed peer. */
final class UdpLinks implements Links {
    private static final Logger LOG = SubsystemLog.of("TOTEM");
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The offsets of the sender and target node ids in the Totem header. The target id is cleared on receipt, because
     * Corosync leaves it uninitialised when it does not use knet.
     */
    private static final int NODE_OFFSET = 5;

    private static final int TARGET_OFFSET = 9;
    private static final int HEADER_BYTES = 13;
    private static final byte MAGIC_LOW = 0x70;

    /** Corosync reports {@code totem.netmtu} minus two 45-byte multicast headers as the MTU, and so does this class. */
    private static final int MTU_OVERHEAD_BYTES = 2 * 45;

    private static final class Peer {
        final int nodeId;
        final String name;

        @Nullable
        InetSocketAddress address;

        int linkNumber;
        long sentPackets;
        long sentBytes;
        long receivedPackets;
        long receivedBytes;

        Peer(int nodeId, String name) {
            this.nodeId = nodeId;
            this.name = name;
        }
    }

    private final int nodeId;
    private final String transport;
    private final int dataMtuBytes;
    private final EventLoop loop;
    private final KnetListener listener;
    private LinkAddresses addresses;
    private final UdpLinksComponent.Opener opener;
    private final LoopTimer retry;
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private final Map<InetAddress, Peer> peersByAddress = new HashMap<>();
    private boolean isOpenToAll;
    private @Nullable DatagramSockets sockets;
    private String problem = "";
    private boolean isClosed;

    UdpLinks(
            ClusterConfiguration configuration,
            EventLoop loop,
            KnetListener listener,
            LinkAddresses addresses,
            UdpLinksComponent.Opener opener) {
        NodeConfiguration local = configuration.local();
        nodeId = local.nodeId();
        transport = configuration.keys().getOrDefault("totem.transport", "udpu");
        dataMtuBytes = configuration.totem().netMtuBytes() - MTU_OVERHEAD_BYTES;
        isOpenToAll = !configuration.knet().accessLists();
        this.loop = loop;
        this.listener = listener;
        this.addresses = addresses;
        this.opener = opener;
        retry = loop.newTimer(this::open);
    }

    /** Opens the sockets. After a failure, it retries once per second. */
    void open() {
        try {
            sockets = opener.open(addresses, this::received);
            if (!problem.isEmpty()) {
                LOG.info("transport: {} is open now, after earlier attempts failed", text(addresses.local()));
                problem = "";
            }
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            if (!message.equals(problem)) {
                problem = message;
                LOG.error("transport: {}", message);
            }
            retry.start(RETRY_NANOS);
        }
    }

    @Override
    public void addHost(int hostId, String name) {
        peers.put(hostId, new Peer(hostId, name));
    }

    @Override
    public void removeHost(int hostId) {
        removeLink(hostId, 0);
        peers.remove(hostId);
    }

    @Override
    public void addLink(int hostId, LinkSettings settings) {
        Peer peer = peers.get(hostId);
        InetSocketAddress remote = settings.remote();
        if (peer == null || remote == null) {
            throw new IllegalArgumentException("Node " + hostId + " has no address");
        }
        peer.address = remote;
        peer.linkNumber = settings.linkNumber();
        peersByAddress.put(remote.getAddress(), peer);
        if (!settings.local().equals(addresses.local())) { // The node's own host name has a new address.
            addresses =
                    new LinkAddresses(settings.local(), addresses.group(), addresses.ttl(), addresses.typeOfService());
            closeSockets();
            open();
        }
    }

    @Override
    public void removeLink(int hostId, int linkNumber) {
        Peer peer = peers.get(hostId);
        if (peer != null && peer.address != null) {
            peersByAddress.remove(peer.address.getAddress(), peer);
            peer.address = null;
        }
    }

    @Override
    public void broadcast(ByteBuffer message, boolean loopback) {
        if (loopback) {
            deliverLocally(message);
        }
        InetSocketAddress group = addresses.group();
        DatagramSockets open = sockets;
        if (open == null) {
            return;
        }
        if (group != null) {
            open.send(message, group);
        }
        for (Peer peer : peers.values()) {
            if (group == null) {
                send(open, message, peer);
            } else {
                count(peer, message);
            }
        }
    }

    private static void send(DatagramSockets open, ByteBuffer message, Peer peer) {
        InetSocketAddress address = peer.address;
        if (address != null) {
            open.send(message, address);
            count(peer, message);
        }
    }

    private static void count(Peer peer, ByteBuffer message) {
        peer.sentPackets++;
        peer.sentBytes += message.remaining();
    }

    @Override
    public void unicast(int hostId, ByteBuffer message) {
        if (hostId == nodeId) {
            deliverLocally(message);
            return;
        }
        Peer peer = peers.get(hostId);
        if (peer != null && sockets != null) {
            send(sockets, message, peer);
        }
    }

    /** Delivers a message in a later event loop iteration, so that sending never re-enters the listener. */
    private void deliverLocally(ByteBuffer message) {
        ByteBuffer copy = ByteBuffer.allocate(message.remaining())
                .put(message.duplicate())
                .flip();
        loop.execute(() -> {
            if (!isClosed) {
                listener.received(nodeId, copy);
            }
        });
    }

    private void received(InetSocketAddress source, ByteBuffer datagram) {
        int start = datagram.position();
        if (isClosed || datagram.remaining() < HEADER_BYTES) {
            return;
        }
        if (source.equals(addresses.local())) {
            return; // ignore this node's own broadcasts, which the network also returns to it
        }
        Peer peer = peersByAddress.get(source.getAddress());
        if (peer == null && !isOpenToAll) {
            LOG.debug("transport: Dropped a datagram from {}, which is not in the nodelist", source);
            return;
        }
        int claimed = datagram.getInt(start + NODE_OFFSET);
        int sender =
                peer != null ? peer.nodeId : datagram.get(start) == MAGIC_LOW ? Integer.reverseBytes(claimed) : claimed;
        if (peer != null) {
            peer.receivedPackets++;
            peer.receivedBytes += datagram.remaining();
        }
        datagram.putInt(start + TARGET_OFFSET, 0);
        listener.received(sender, datagram);
    }

    @Override
    public int dataMtuBytes() {
        return dataMtuBytes;
    }

    @Override
    public List<LinkStatus> links() {
        List<LinkStatus> links = new ArrayList<>();
        links.add(status(new Peer(nodeId, Integer.toString(nodeId)), "loopback", "", ""));
        for (Peer peer : peers.values()) {
            InetSocketAddress remote = peer.address;
            links.add(status(peer, transport, text(addresses.local()), remote == null ? "" : text(remote)));
        }
        return links;
    }

    private LinkStatus status(Peer peer, String kind, String local, String remote) {
        TrafficStatistics none = TrafficStatistics.NONE;
        TrafficStatistics data =
                new TrafficStatistics(peer.sentPackets, peer.sentBytes, 0, 0, peer.receivedPackets, peer.receivedBytes);
        boolean isLoopback = peer.nodeId == nodeId;
        boolean isOpen = isLoopback || sockets != null;
        boolean isConnected = isLoopback || (isOpen && listener.isMember(peer.nodeId));
        return new LinkStatus(
                peer.nodeId,
                peer.name,
                peer.linkNumber,
                kind,
                local,
                remote,
                isOpen,
                isConnected,
                false,
                isConnected,
                0,
                0,
                0,
                dataMtuBytes,
                0,
                new LinkStatistics(data, none, none, none, 0, 0, 0, 0, 0, 0, List.of(), List.of()),
                local.isEmpty() ? "" : problem);
    }

    @Override
    public void clearStatistics() {
        for (Peer peer : peers.values()) {
            peer.sentPackets = 0;
            peer.sentBytes = 0;
            peer.receivedPackets = 0;
            peer.receivedBytes = 0;
        }
    }

    @Override
    public void setAccessLists(boolean enabled) {
        isOpenToAll = !enabled;
    }

    @Override
    public void close() {
        isClosed = true;
        closeSockets();
    }

    private void closeSockets() {
        retry.cancel();
        DatagramSockets open = sockets;
        sockets = null;
        if (open != null) {
            open.close();
        }
    }
}
