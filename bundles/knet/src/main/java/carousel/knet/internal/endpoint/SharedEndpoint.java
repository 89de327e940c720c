package carousel.knet.internal.endpoint;

import carousel.api.config.AddressText;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.data.Receiver;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One local address of one transport and the links that share it. Follows the provider: without one the links are dead
 * like a pulled cable, and when one comes they are opened again. Follows the interface of a link-local address, too, which the
 * system binds to the interface's number.
 */
public final class SharedEndpoint implements TransportListener {
    private static final long POLL_INTERVAL_NANOS = 1_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

    private final Receiver receiver;
    private final LinkStates linkStates;
    private final CryptoSlots crypto;
    private final EventLoop loop;
    private final String transport;
    private final InterfaceNumbers interfaces;
    private final int ipDscp;
    private final LoopTimer pollTimer;
    private final List<Link> links = new ArrayList<>();
    private InetSocketAddress local;
    private @Nullable TransportProvider provider;
    private @Nullable TransportEndpoint endpoint;

    /** Interface that the open endpoint is bound to, 0 for none. */
    private int interfaceNumber;

    /** Why the provider cannot open it; empty when it can, or there is none. */
    private String problem = "";

    /** Null if the owner of the link manager has set none. */
    private @Nullable LinkKeys keys;

    SharedEndpoint(
            EventLoop loop,
            Receiver receiver,
            LinkStates linkStates,
            CryptoSlots crypto,
            String transport,
            InetSocketAddress local,
            InterfaceNumbers interfaces,
            int ipDscp) {
        this.loop = loop;
        this.receiver = receiver;
        this.linkStates = linkStates;
        this.crypto = crypto;
        this.transport = transport;
        this.local = local;
        this.interfaces = interfaces;
        this.ipDscp = ipDscp;
        this.pollTimer = loop.newTimer(this::poll);
    }

    void add(Link link) {
        rename(link.settings().local());
        links.add(link);
        link.setEndpoint(this);
        connect(link);
    }

    public boolean isOpen() {
        return endpoint != null;
    }

    public String problem() {
        return problem;
    }

    /** Whether its links are dynamic, null without links. */
    @Nullable
    Boolean isDynamic() {
        return links.isEmpty() ? null : links.get(0).settings().isDynamic();
    }

    boolean isAt(String wantedTransport, InetSocketAddress address) {
        return transport.equals(wantedTransport) && local.equals(address);
    }

    boolean isOnInterfaceOf(InetSocketAddress address) {
        return AddressText.interfaceOf(local.getAddress()).equals(AddressText.interfaceOf(address.getAddress()));
    }

    boolean hasLink(int number) {
        return links.stream().anyMatch(link -> link.number == number);
    }

    /** Takes the new name of the interface, in what is otherwise the same address. */
    public void rename(InetSocketAddress renamed) {
        local = renamed;
    }

    /** Connects a link to its peer's new address, if it has one; that alone does not take it down. */
    public void reconnect(Link link) {
        closeTransportLink(link);
        connect(link);
    }

    /** Returns whether it was the last link. */
    boolean remove(Link link) {
        links.remove(link);
        disconnect(link);
        link.setEndpoint(null);
        return links.isEmpty();
    }

    /** Stays with a provider as long as it is there, for a change would cut the links; else takes the best. */
    void useProviders(List<TransportProvider> available) {
        if (provider != null && available.contains(provider)) {
            return;
        }
        close();
        for (TransportProvider candidate : available) {
            if (candidate.name().equals(transport)) {
                provider = candidate;
                open();
                return;
            }
        }
    }

    /** Returns a log message if the transport has no provider. */
    Optional<String> missingProvider() {
        return provider != null
                ? Optional.empty()
                : Optional.of("transport: No provider for " + transport + ": links at " + local + " wait for one");
    }

    void useKeys(@Nullable LinkKeys newKeys) {
        keys = newKeys;
        TransportEndpoint open = endpoint;
        if (open == null || newKeys == null) {
            return;
        }
        try {
            open.useKeys(newKeys);
        } catch (RuntimeException e) {
            closeEndpoint(); // it may still accept a key that was dropped
            failed(Link.formatAddress(local) + ": " + transport + " failed to change its key: " + e, e);
        }
    }

    /** Takes every link down at once and frees the address. */
    void close() {
        pollTimer.cancel();
        provider = null;
        problem = "";
        closeEndpoint();
    }

    private void closeEndpoint() {
        TransportEndpoint closing = endpoint;
        endpoint = null;
        for (Link link : List.copyOf(links)) {
            disconnect(link);
        }
        if (closing != null) {
            try {
                closing.close();
            } catch (RuntimeException e) {
                LOG.warn("transport: {} failed to close {}", transport, local, e);
            }
        }
    }

    @Override
    public void received(ByteBuffer packet, InetSocketAddress source) {
        if (endpoint != null) {
            receiver.received(packet, source);
        }
    }

    @Override
    public void authenticationFailed(InetSocketAddress peer) {
        receiver.connectionNotAuthentic(peer);
    }

    @Override
    public void packetTooLong(TransportLink transportLink, int packetSizeBytes, int pathMtuBytes) {
        Link link = find(transportLink);
        if (link != null && !link.pathMtu.packetTooLong(packetSizeBytes, pathMtuBytes)) {
            LOG.debug("pmtud: {} refused {} bytes, path MTU {}", link, packetSizeBytes, pathMtuBytes);
            linkStates.packetTooLong(link, packetSizeBytes);
        }
    }

    @Override
    public void unreachable(TransportLink transportLink, String reason) {
        Link link = find(transportLink);
        if (link != null && link.isConnected()) {
            LOG.debug("transport: {} is unreachable: {}", link, reason);
            link.reportedUnreachable = true;
        }
    }

    @Override
    public void portClosed(TransportLink transportLink, String reason) {
        Link link = find(transportLink);
        if (link != null && link.isConnected()) {
            link.host.exitDetector.portClosed();
        } else if (link != null) {
            link.host.exitDetector.portClosedLate(link.number);
        }
        unreachable(transportLink, reason);
    }

    /** Looks, each second, whether an address can be opened by now, or an interface is another one. */
    private void poll() {
        int number = interfaceNumber();
        if (endpoint != null && number != 0 && number != interfaceNumber) {
            LOG.info(
                    "transport: The interface of {} is another one now, its links are opened again",
                    local.getHostString());
            closeEndpoint();
        }
        if (endpoint == null) {
            open();
        } else {
            pollTimer.start(POLL_INTERVAL_NANOS);
        }
    }

    private boolean isLinkLocal() {
        return local.getAddress() instanceof Inet6Address address && address.isLinkLocalAddress();
    }

    private int interfaceNumber() {
        return local.getAddress() instanceof Inet6Address address && address.isLinkLocalAddress()
                ? interfaces.of(address)
                : 0;
    }

    /** A link-local address as the system takes it; the peer's is on the same interface as our own. */
    private InetSocketAddress onInterface(InetSocketAddress address) {
        if (interfaceNumber == 0 || !address.getAddress().isLinkLocalAddress()) {
            return address;
        }
        try {
            byte[] bytes = address.getAddress().getAddress();
            return new InetSocketAddress(Inet6Address.getByAddress(null, bytes, interfaceNumber), address.getPort());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("An address of another length", e);
        }
    }

    private void open() {
        TransportProvider currentProvider = provider;
        if (currentProvider == null || endpoint != null) {
            return;
        }
        interfaceNumber = interfaceNumber();
        if (interfaceNumber == 0 && isLinkLocal()) {
            if (problem.isEmpty()) {
                LOG.warn("transport: Links at {} wait for their interface", local.getHostString());
                problem = Link.formatAddress(local) + ": waits for its interface";
            }
            pollTimer.start(POLL_INTERVAL_NANOS);
            return;
        }
        try {
            endpoint = currentProvider.open(loop, onInterface(local), new TransportSettings(ipDscp), this);
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()), null);
            return;
        } catch (RuntimeException e) {
            failed(Link.formatAddress(local) + ": " + transport + " failed: " + e, e);
            return;
        }
        useKeys(keys);
        if (endpoint == null) {
            return;
        }
        if (!problem.isEmpty()) {
            LOG.info("transport: {} is open now", Link.formatAddress(local));
            problem = "";
        }
        if (isLinkLocal()) {
            pollTimer.start(POLL_INTERVAL_NANOS);
        }
        for (Link link : List.copyOf(links)) {
            connect(link);
        }
    }

    /** Logs why the address cannot be opened, once for each reason, and tries again later. Only what should not happen is logged with its stack. */
    private void failed(String reason, @Nullable RuntimeException bug) {
        if (!problem.equals(reason)) {
            LOG.error("transport: {} (tried again each second)", reason, bug);
            problem = reason;
        }
        pollTimer.start(POLL_INTERVAL_NANOS);
    }

    private void connect(Link link) {
        TransportEndpoint open = endpoint;
        TransportProvider currentProvider = provider;
        InetSocketAddress remote = link.remote();
        if (open == null || currentProvider == null || remote == null) {
            return;
        }
        try {
            link.opened(open.connect(onInterface(remote)), currentProvider.overheadBytes(), crypto.overhead());
        } catch (RuntimeException e) {
            LOG.error("transport: Unable to connect {} by {}", link, transport, e);
        }
    }

    private void disconnect(Link link) {
        if (link.transportLink() != null) {
            closeTransportLink(link);
            linkStates.down(link);
        }
    }

    private void closeTransportLink(Link link) {
        TransportLink closing = link.transportLink();
        if (closing == null) {
            return;
        }
        link.closed();
        try {
            closing.close();
        } catch (RuntimeException e) {
            LOG.warn("transport: {} failed to close {}", transport, link, e);
        }
    }

    private @Nullable Link find(TransportLink transportLink) {
        for (Link link : links) {
            if (link.transportLink() == transportLink) {
                return link;
            }
        }
        return null;
    }
}
