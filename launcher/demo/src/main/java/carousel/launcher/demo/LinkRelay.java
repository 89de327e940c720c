package carousel.launcher.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A UDP relay that carries all traffic between the demo's nodes. Each node addresses its peers through the relay, which
 * forwards each packet from the address that the receiver has configured for the sender. The demo can therefore cut a
 * link without root privileges, by dropping its packets.
 */
final class LinkRelay implements AutoCloseable {
    private static final int MAX_DATAGRAM_BYTES = 65_535;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    private final Selector selector = Selector.open();
    private final Map<Direction, DatagramChannel> channels = new HashMap<>();
    private final Set<Integer> cutLinks = ConcurrentHashMap.newKeySet();
    private final Set<Integer> cutNodes = ConcurrentHashMap.newKeySet();
    private final int firstPort;

    /** One direction of a link: the relay socket that receives what {@code from} sends to {@code to}. */
    private record Direction(int link, int from, int to) {
        Direction reverse() {
            return new Direction(link, to, from);
        }
    }

    /**
     * Opens a socket for each direction and starts forwarding.
     *
     * @throws IOException if a socket cannot be bound
     */
    LinkRelay(int nodes, int links, int firstPort) throws IOException {
        this.firstPort = firstPort;
        for (int link = 0; link < links; link++) {
            for (int from = 1; from <= nodes; from++) {
                for (int to = 1; to <= nodes; to++) {
                    if (from != to) {
                        open(new Direction(link, from, to));
                    }
                }
            }
        }
        Thread thread = new Thread(this::run, "demo-relay");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns a node's own address on a link. */
    static String nodeAddress(int link, int node) {
        return "127.0." + link + "." + node;
    }

    /** Returns the relay address that one node uses for another. */
    static String relayAddress(int link, int from, int to) {
        return "127.0." + (100 + link) + "." + (10 * from + to);
    }

    void cutLink(int link) {
        cutLinks.add(link);
    }

    void cutNode(int node) {
        cutNodes.add(node);
    }

    void heal() {
        cutLinks.clear();
        cutNodes.clear();
    }

    private void open(Direction direction) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        channels.put(direction, channel);
        channel.setOption(java.net.StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES);
        channel.bind(socket(relayAddress(direction.link(), direction.from(), direction.to()), direction.link()));
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ, direction);
    }

    private InetSocketAddress socket(String address, int link) {
        return new InetSocketAddress(address, firstPort + link);
    }

    private void run() {
        ByteBuffer packet = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);
        try {
            while (true) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    forward((Direction) key.attachment(), packet);
                }
                selector.selectedKeys().clear();
            }
        } catch (ClosedSelectorException e) {
            return; // The relay was closed.
        } catch (IOException e) {
            throw new UncheckedIOException("the demo's link relay failed", e);
        }
    }

    private void forward(Direction direction, ByteBuffer packet) throws IOException {
        DatagramChannel in = channels.get(direction);
        DatagramChannel out = channels.get(direction.reverse());
        if (in == null || out == null) {
            throw new IllegalStateException("no channel for " + direction);
        }
        SocketAddress sender = socket(nodeAddress(direction.link(), direction.from()), direction.link());
        SocketAddress receiver = socket(nodeAddress(direction.link(), direction.to()), direction.link());
        while (true) {
            SocketAddress source = in.receive(packet.clear());
            if (source == null) {
                return;
            }
            if (source.equals(sender) && !isCut(direction)) {
                out.send(packet.flip(), receiver);
            }
        }
    }

    private boolean isCut(Direction direction) {
        return cutLinks.contains(direction.link())
                || cutNodes.contains(direction.from())
                || cutNodes.contains(direction.to());
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (DatagramChannel channel : channels.values()) {
            channel.close();
        }
    }
}
