package carousel.satellite.internal;

import carousel.api.internal.config.AddressText;
import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import carousel.loop.NettyEventLoop;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.LinkSockets;
import carousel.satellite.link.PeerText;
import carousel.satellite.link.Switchover;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts TCP connections from parents. A parent is admitted if it authenticates and expects this satellite's id, and
 * if the satellite has no other parent in that parent's ring. Use it on the event loop only.
 */
final class ParentAcceptor implements LinkChannel.Listener {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** New connections are closed immediately while this many handshakes are pending. */
    private static final int MAX_PENDING_HANDSHAKES = 32;

    /** The limit of pending handshakes per host, so that a flood from one host cannot lock out other parents. */
    private static final int MAX_PENDING_HANDSHAKES_PER_HOST = 4;

    /**
     * The maximum number of standby connections, which ring nodes keep open in case the parent fails. A further
     * connection replaces the oldest one, whose node may be dead.
     */
    private static final int MAX_STANDBYS = 4;

    private static final int BACKLOG_BYTES = 4 << 20;

    /**
     * Limits what the kernel buffers while this process does not read. By default the buffer grows to 32 MiB. The
     * parent would then not notice a stall, and all that data would later fill the heap in one burst.
     */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private static final long BIND_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The identity that the satellite presents to parents. */
    record Identity(String cluster, int nodeId, String name, String release) {
        /** Creates the identity of a satellite that runs without OSGi, and so does not know its release. */
        Identity(String cluster, int nodeId, String name) {
            this(cluster, nodeId, name, "");
        }
    }

    private final EventLoop loop;
    private final ParentLink parent;
    private final Identity identity;
    private final RejectionLog rejectionLog;
    private final PlannedMove move;
    private final Set<LinkChannel> pending = new HashSet<>();
    private final Queue<LinkChannel> standbys = new ArrayDeque<>();
    private @Nullable Channel serverChannel;
    private @Nullable LinkSecurity security;

    /** The connection of the latest parent. */
    private @Nullable LinkChannel active;

    /** The connection to which the parent is about to switch. */
    private @Nullable LinkChannel replacement;

    private boolean closed;

    ParentAcceptor(EventLoop loop, ParentLink parent, Identity identity) {
        this(loop, parent, identity, LOG::warn);
    }

    ParentAcceptor(EventLoop loop, ParentLink parent, Identity identity, Consumer<String> warnings) {
        this.loop = loop;
        this.parent = parent;
        this.identity = identity;
        rejectionLog = new RejectionLog(loop::nanoTime, warnings);
        move = new PlannedMove(loop, parent, this::moved);
        parent.addListener(move);
    }

    /** Starts to listen, and retries until the address is available. The outcome is logged. */
    void open(NettyEventLoop netty, InetSocketAddress address, LinkSecurity firstSecurity) {
        open(new ServerBootstrap(), netty, address, firstSecurity);
    }

    /** Starts to listen with the options that {@code server} already has. */
    void open(ServerBootstrap server, NettyEventLoop netty, InetSocketAddress address, LinkSecurity firstSecurity) {
        security = firstSecurity;
        bind(
                server.group(netty.netty())
                        .channel(LinkSockets.server(netty.netty()))
                        .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                        .childHandler(new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel incoming) {
                                accept(
                                        incoming,
                                        () -> Objects.requireNonNull(security).newHandler(address));
                            }
                        }),
                address,
                true);
    }

    private void bind(ServerBootstrap server, InetSocketAddress address, boolean isFirst) {
        if (closed) {
            return;
        }
        serverChannel = server.bind(address)
                .addListener(bound -> {
                    if (bound.isSuccess()) {
                        LOG.info("Listening for parents on {}", address);
                        parent.explainAbsence("it listens on " + describe(address) + ", but no parent has connected");
                        return;
                    }
                    parent.explainAbsence("it cannot listen on " + describe(address) + " ("
                            + bound.cause().getMessage() + ")");
                    if (isFirst) {
                        LOG.error(
                                "Cannot listen for parents on {}: {}. Retrying every second.",
                                address,
                                bound.cause().getMessage());
                    }
                    loop.newTimer(() -> bind(server, address, false)).start(BIND_RETRY_NANOS);
                })
                .channel();
    }

    /**
     * Uses other credentials from now on. A parent that is no longer trusted is disconnected, and any other is asked to
     * replace its connection. The nodes reopen the spare connections that are closed.
     */
    void replaceSecurity(LinkSecurity newSecurity) {
        security = newSecurity;
        String reason = "the satellite's key or certificates changed";
        Stream.concat(pending.stream(), standbys.stream())
                .filter(connection -> switch (newSecurity.standing(connection)) {
                    case WITHDRAWN -> true;
                    case OUTDATED -> !move.isNext(connection);
                    case CURRENT -> false;
                })
                .toList()
                .forEach(connection -> connection.close(reason));
        if (replacement != null && newSecurity.standing(replacement) == LinkSecurity.Standing.WITHDRAWN) {
            replacement.close(reason);
        }
        reviewParent();
        rejectionLog.reset();
    }

    private void reviewParent() {
        if (active == null || security == null || !parent.isCurrent(active)) {
            return;
        }
        switch (security.standing(active)) {
            case WITHDRAWN -> parent.disconnect("the satellite no longer trusts the parent's key, secret or authority");
            case OUTDATED -> active.send(new Frame.RenewalRequest());
            case CURRENT -> {}
        }
    }

    @Override
    public void switched(LinkChannel channel) {
        replacement = null;
        LOG.info("The connection to the parent was replaced, and uses the current key or certificates");
        reviewParent(); // the credentials may have changed again
    }

    private static String describe(InetSocketAddress address) {
        return "port " + address.getPort() + " of "
                + (address.getAddress().isAnyLocalAddress() ? "any address" : AddressText.of(address.getAddress()));
    }

    private void rejected(@Nullable InetAddress host, String reason) {
        rejectionLog.rejected(host, reason);
        parent.explainAbsence("the last connection" + (host == null ? "" : ", from " + AddressText.of(host) + ",")
                + " failed (" + reason + ")");
    }

    /** Stops accepting connections. The current parent stays connected. */
    void close() {
        closed = true;
        if (serverChannel != null) {
            Futures.ignore(serverChannel.close());
        }
        closeAllButParent("the satellite is stopping");
        parent.removeListener(move);
    }

    private void closeAllButParent(String reason) {
        Set.copyOf(pending).forEach(connection -> connection.close(reason));
        List.copyOf(standbys).forEach(standby -> standby.close(reason));
    }

    /** Handles a new connection. {@code handlers} creates its TLS handler. */
    void accept(Channel incoming, Supplier<ChannelHandler> handlers) {
        if (closed || !(incoming.remoteAddress() instanceof InetSocketAddress address)) {
            Futures.ignore(incoming.close());
            return;
        }
        long pendingFromHost = pending.stream()
                .filter(connection -> address.getAddress().equals(connection.host()))
                .count();
        if (pendingFromHost < MAX_PENDING_HANDSHAKES_PER_HOST && pending.size() < MAX_PENDING_HANDSHAKES) {
            pending.add(LinkChannel.of(incoming, handlers.get(), BACKLOG_BYTES, this));
        } else {
            rejected(
                    address.getAddress(),
                    "too many handshakes are pending; the limits are " + MAX_PENDING_HANDSHAKES_PER_HOST
                            + " for one host and " + MAX_PENDING_HANDSHAKES + " in total");
            Futures.ignore(incoming.close());
        }
    }

    @Override
    public void authenticated(LinkChannel channel) {
        LOG.debug("{} has authenticated", channel.address());
    }

    @Override
    public void received(LinkChannel channel, Frame frame) {
        if (parent.isCurrent(channel)) {
            receivedFromParent(channel, frame);
        } else if (frame instanceof Frame.Standby && pending.remove(channel)) {
            channel.setStandingBy(true);
            standbys.add(channel);
            if (standbys.size() > MAX_STANDBYS) {
                LinkChannel oldest = standbys.stream()
                        .filter(standby -> !move.isNext(standby))
                        .findFirst()
                        .orElseThrow();
                standbys.remove(oldest);
                oldest.reject("the satellite has too many spare connections");
            }
        } else if (frame instanceof Frame.Probe && standbys.contains(channel)) {
            channel.send(frame); // see Frame.MIN_SATELLITE_VERSION
        } else if (frame instanceof Frame.Offer offer && standbys.contains(channel)) {
            offered(channel, offer.hello());
        } else if (frame instanceof Frame.Moved && move.isNext(channel)) {
            move.nextHasBegun();
        } else if (frame instanceof Frame.Replacement request && standbys.remove(channel)) {
            allowReplacement(channel, request);
        } else if (frame instanceof Frame.ParentHello hello
                && (pending.contains(channel) || standbys.remove(channel))) {
            channel.setStandingBy(false);
            String mismatch = mismatch(hello);
            String rejection = mismatch == null ? conflict(hello) : mismatch;
            if (rejection == null) {
                pending.remove(channel);
                greet(channel);
                parent.replaceWith(channel, hello);
            } else {
                if (mismatch != null) {
                    rejected(channel.host(), mismatch);
                }
                channel.reject(rejection);
            }
        } else {
            channel.close("it sent an unexpected frame instead of its greeting");
        }
    }

    private void greet(LinkChannel channel) {
        channel.send(new Frame.SatelliteHello(
                Frame.SATELLITE_VERSION, identity.cluster(), identity.nodeId(), identity.name(), identity.release()));
        active = channel;
    }

    private void offered(LinkChannel standby, Frame.ParentHello hello) {
        String mismatch = mismatch(hello);
        if (mismatch == null) {
            move.offered(standby, hello);
            standby.send(new Frame.Probe());
        } else {
            rejected(standby.host(), mismatch);
            standby.reject(mismatch);
        }
    }

    private void moved(LinkChannel next, Frame.ParentHello hello) {
        standbys.remove(next);
        greet(next);
        parent.continueWith(next, hello);
        reviewParent();
    }

    private void receivedFromParent(LinkChannel channel, Frame frame) {
        if (frame instanceof Frame.IdleTimeout timeout) {
            channel.setIdleTimeout(timeout.millis());
        } else {
            move.receivedFromParent(channel, frame);
        }
    }

    private void allowReplacement(LinkChannel channel, Frame.Replacement request) {
        if (active != null
                && parent.isCurrent(active)
                && request.parentId() == parent.parentId()
                && request.satelliteId() == identity.nodeId()) {
            replacement = channel;
            Switchover.allow(active, channel);
        } else {
            channel.reject("the satellite has no connection to this parent that could be replaced");
        }
    }

    /** Returns how the parent's configuration contradicts this satellite's, or null if it does not. */
    private @Nullable String mismatch(Frame.ParentHello hello) {
        if (hello.version() < Frame.PARENT_VERSION) {
            return "it uses protocol version " + hello.version() + ", expected " + Frame.PARENT_VERSION + " or higher";
        }
        if (!hello.cluster().equals(identity.cluster())) {
            return "it belongs to cluster \"" + PeerText.printable(hello.cluster()) + "\", expected \""
                    + identity.cluster() + "\"";
        }
        String own = Integer.toUnsignedString(identity.nodeId());
        if (hello.satelliteId() != identity.nodeId()) {
            return "the parent expects satellite " + Integer.toUnsignedString(hello.satelliteId())
                    + ", but this is satellite " + own;
        }
        return null;
    }

    /** Returns why the satellite cannot switch to the parent that sent this hello, or null if it can switch now. */
    private @Nullable String conflict(Frame.ParentHello hello) {
        SatelliteRing ring = parent.ring();
        if (ring == null) {
            return "the satellite is not running";
        }
        String own = Integer.toUnsignedString(identity.nodeId());
        return !parent.isConnected() || parent.parentId() == hello.parentId() || isBetter(hello, ring)
                ? null
                : "satellite " + own + " already has a parent, node " + Integer.toUnsignedString(parent.parentId());
    }

    /**
     * Returns whether the parent that sent this hello should replace the current parent. The current parent must be
     * absent from its ring. If only one of the two is quorate, that one wins; otherwise the newer ring wins.
     */
    private boolean isBetter(Frame.ParentHello hello, SatelliteRing ring) {
        return !hello.members().contains(parent.parentId())
                && (hello.quorate() == parent.isQuorate()
                        ? hello.ring().sequence() > ring.ring().sequence()
                        : hello.quorate());
    }

    /** Responds immediately. That saves TCP's separate acknowledgement, and the parent reads the responses in batches. */
    @Override
    public void keepaliveReceived(LinkChannel channel) {
        channel.advanceKeepalive();
    }

    @Override
    public void writable(LinkChannel channel) {
        if (parent.isCurrent(channel)) {
            channel.flush(Integer.MAX_VALUE); // frames are queued only during a switchover
            parent.writable();
        }
    }

    @Override
    public void closed(LinkChannel channel, String reason) {
        move.standbyClosed(channel);
        if (parent.isCurrent(channel)) {
            parent.end(reason);
            return;
        }
        pending.remove(channel);
        standbys.remove(channel);
        if (channel.hasAuthenticationFailed()) {
            rejected(channel.host(), reason);
        } else {
            // This is routine: ring nodes abandon connections, for example while they decide which of them becomes the
            // parent.
            LOG.debug("The connection from {} ended: {}", channel.address(), reason);
        }
    }
}
