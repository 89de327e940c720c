package carousel.transport.udp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.SocketErrors;
import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.loop.NettyEventLoop;
import io.netty.channel.ChannelException;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.Errors.NativeIoException;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/** The transport {@code udp}. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = TransportProvider.NAMESPACE, attribute = "name=udp")
public final class UdpTransportProvider implements TransportProvider {
    private static final int UDP_HEADER_BYTES = 8;
    private static final int EADDRINUSE = 98;
    private static final int EADDRNOTAVAIL = 99;
    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private final Set<UdpEndpoint> endpoints = ConcurrentHashMap.newKeySet();
    private volatile @Nullable SocketErrors socketErrors;
    private boolean isAbsenceLogged;

    @Override
    public String name() {
        return "udp";
    }

    @Override
    public int overheadBytes() {
        return UDP_HEADER_BYTES;
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        if (!(loop instanceof NettyEventLoop nettyLoop)) {
            throw new IOException("Transport udp cannot open " + local + " on an event loop of "
                    + loop.getClass().getName() + ", expected a " + NettyEventLoop.class.getName() + ".");
        }
        if (nettyLoop.netty().isShuttingDown()) {
            throw new IOException("Transport udp cannot open " + local + ": the event loop has terminated.");
        }
        if (local.isUnresolved()) {
            throw new IOException("Transport udp cannot open " + local + ": its host name has no address.");
        }
        boolean ipv6 = local.getAddress() instanceof Inet6Address;
        DatagramChannel channel;
        try {
            channel = nettyLoop.newDatagramChannel(ipv6 ? SocketProtocolFamily.INET6 : SocketProtocolFamily.INET);
        } catch (ChannelException e) {
            throw openFailure(local, e);
        }
        UdpEndpoint endpoint = new UdpEndpoint(channel, ipv6, nettyLoop, listener, endpoints::remove);
        try {
            endpoint.bind(local, settings);
            endpoints.add(endpoint);
            logServiceMissing();
            applySocketErrors(endpoint);
        } catch (IOException | ChannelException e) {
            endpoint.close();
            throw openFailure(local, e);
        } catch (RuntimeException | Error e) {
            endpoint.close(); // The next provider needs the port.
            throw e;
        }
        return endpoint;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindSocketErrors(SocketErrors service) {
        socketErrors = service;
        logServiceAvailable();
        endpoints.forEach(this::applySocketErrors);
    }

    void unbindSocketErrors(SocketErrors service) {
        // Ignore a service that has been replaced. OSGi binds a higher-ranked service before it unbinds the old one.
        if (service.equals(socketErrors)) {
            socketErrors = null;
            endpoints.forEach(this::applySocketErrors);
            if (!endpoints.isEmpty()) {
                logServiceMissing();
            }
        }
    }

    /**
     * Passes the current {@link SocketErrors} service to an endpoint, on its event loop. The task reads the field when
     * it runs, so the order of the tasks does not matter.
     */
    private void applySocketErrors(UdpEndpoint endpoint) {
        if (endpoint.loop().inEventLoop()) {
            endpoint.useSocketErrors(socketErrors);
            return;
        }
        try {
            endpoint.loop().execute(() -> endpoint.useSocketErrors(socketErrors));
        } catch (RejectedExecutionException e) {
            LOGGER.debug("The event loop of {} has terminated.", endpoint.localAddress());
        }
    }

    private synchronized void logServiceMissing() {
        if (socketErrors == null && !isAbsenceLogged) {
            isAbsenceLogged = true;
            LOGGER.info("transport: ICMP errors cannot be read without the bundle carousel.native, so only "
                    + "heartbeats detect a failed peer");
        }
    }

    private synchronized void logServiceAvailable() {
        if (isAbsenceLogged) {
            isAbsenceLogged = false;
            LOGGER.info("transport: The bundle carousel.native is now available, so ICMP errors help to detect"
                    + " failed peers");
        }
    }

    /** Closes the remaining endpoints, each on its own event loop. */
    @Deactivate
    void deactivate() {
        for (UdpEndpoint endpoint : endpoints) {
            try {
                endpoint.loop().execute(endpoint::close);
            } catch (RejectedExecutionException e) {
                LOGGER.debug("The event loop of {} has terminated, which closed the socket.", endpoint.localAddress());
            }
        }
    }

    /** Creates an exception with the address and the reason. Its message appears in the log and in the link status. */
    private static IOException openFailure(InetSocketAddress local, Exception cause) {
        String host = local.getAddress().getHostAddress();
        return new IOException(
                (host.contains(":") ? "[" + host + "]" : host) + ":" + local.getPort() + ": " + reason(cause), cause);
    }

    private static String reason(Exception cause) {
        if (cause instanceof NativeIoException refused) {
            switch (-refused.expectedErr()) {
                case EADDRINUSE -> {
                    return "Address already in use";
                }
                case EADDRNOTAVAIL -> {
                    return "Cannot assign requested address";
                }
                default -> {} // use the exception's message
            }
        }
        return String.valueOf(cause.getMessage());
    }
}
