package carousel.service.satellite.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import carousel.loop.NettyEventLoop;
import carousel.satellite.link.CertificateExpiry;
import carousel.satellite.link.Handshakes;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkCredentials;
import carousel.satellite.link.LinkFailure;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.LinkSockets;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.send.Outbox;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to satellites over TCP, on the node's event loop. */
record NettyDialler(NettyEventLoop loop, LinkCredentials credentials, NameLookups names) implements Dialler {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");
    private static final int CONNECT_TIMEOUT_MILLIS = 2000;

    /** Netty's own buffer stays far below this, because frames wait in the {@link Outbox}. */
    private static final int BACKLOG_BYTES = 1 << 20;

    static Dialler of(EventLoop loop, LinkCredentials.Listener listener) throws IOException {
        if (!(loop instanceof NettyEventLoop netty)) {
            throw new IOException("Satellite connections require the Netty event loop.");
        }
        return new NettyDialler(
                netty, new LinkCredentials(loop, LinkSecurity.Role.PARENT, listener), new NameLookups(loop));
    }

    @Override
    public void loadCredentials(ClusterConfiguration configuration) {
        credentials.load(configuration);
    }

    @Override
    public boolean isReady() {
        return credentials.current() != null;
    }

    @Override
    public List<Problem> problems() {
        return credentials.problems();
    }

    @Override
    public LinkSecurity.Standing standing(SatelliteConnection connection) {
        LinkSecurity security = credentials.current();
        LinkChannel channel = connection.channel();
        return security == null || channel == null ? LinkSecurity.Standing.WITHDRAWN : security.standing(channel);
    }

    @Override
    public List<CertificateExpiry> certificates() {
        LinkSecurity security = credentials.current();
        return security == null ? List.of() : security.expiries();
    }

    @Override
    public Map<TrustAnchor, String> anchors() {
        LinkSecurity security = credentials.current();
        return security == null ? Map.of() : security.anchors();
    }

    @Override
    public void close() {
        credentials.close();
        names.close();
    }

    @Override
    public boolean isResolved(Satellite satellite, @Nullable Runnable then) {
        return names.isResolved(satellite, then);
    }

    @Override
    public void connect(SatelliteConnection connection) {
        InetSocketAddress named = names.take(connection.satellite());
        if (named != null) {
            connect(connection, named);
            return;
        }
        Futures.logFailure(
                NameLookups.resolve(connection.satellite().address(), connection::isWanted)
                        .thenApply(found -> loop.tryExecute(() -> connect(connection, found))),
                LOG,
                "Resolving the address of a satellite");
    }

    private void connect(SatelliteConnection connection, InetSocketAddress address) {
        if (address.isUnresolved()) {
            connection.failed("no address was found for " + address.getHostString());
            return;
        }
        ChannelFuture connecting = new Bootstrap()
                .group(loop.netty())
                .channel(LinkSockets.client(loop.netty()))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new EarlyFailureHandler())
                .connect(address);
        Futures.ignore(connecting.addListener(connected -> {
            if (connected.isSuccess()) {
                secure(connection, connecting.channel(), address);
            } else {
                connection.failed(LinkFailure.of(connected.cause()).reason());
            }
        }));
    }

    /**
     * Starts the TLS handshake outside the event loop. Generating keys for dozens of satellites on the event loop would
     * cause a token timeout.
     */
    private void secure(SatelliteConnection connection, Channel channel, InetSocketAddress address) {
        LinkSecurity security = Objects.requireNonNull(credentials.current());
        Handshakes.executor().execute(() -> {
            SslHandler handler = security.newHandler(address);
            String problem = begin(handler);
            loop.tryExecute(() -> {
                if (problem == null && channel.isActive()) {
                    connection.opened(LinkChannel.of(channel, handler, BACKLOG_BYTES, connection));
                    channel.flush();
                } else {
                    Futures.ignore(channel.close());
                    connection.failed(problem == null ? "the connection was closed" : problem);
                }
            });
        });
    }

    /** Closes a connection that fails before it has its {@link LinkChannel}. Netty would log a stack trace for each. */
    private static final class EarlyFailureHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (context.pipeline().get(LinkChannel.class) == null) {
                Futures.ignore(context.close());
            } else {
                context.fireExceptionCaught(cause);
            }
        }
    }

    /** Starts the handshake. Returns the reason if that fails, and otherwise null. */
    private static @Nullable String begin(SslHandler handler) {
        try {
            handler.engine().beginHandshake();
            return null;
        } catch (SSLException e) {
            return LinkFailure.of(e).reason();
        }
    }
}
