package carousel.knet.internal.endpoint;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.config.AddressText;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.data.PacketReceiver;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkEndpoint;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.provider.FailedCheckException;
import carousel.knet.internal.provider.ProviderFailures;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One local address of one transport, and the links that share it. The links are down while the transport's provider is
 * missing, and are reopened when it returns. An endpoint with a link-local address is also reopened when its interface
 * is recreated, because the socket is bound to the interface index.
 */
final class SharedEndpoint implements LinkEndpoint, TransportListener {
    private static final long POLL_INTERVAL_NANOS = 1_000_000_000L;
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final PacketReceiver receiver;
    private final LinkStates linkStates;
    private final CryptoSlots crypto;
    private final EventLoop loop;
    private final String transport;
    private final InterfaceNumbers interfaces;
    private final int ipDscp;
    private final LoopTimer pollTimer;
    private final ProviderFailures failures;
    private final TransportTrial trial;
    private final List<Link> links = new ArrayList<>();
    private InetSocketAddress local;
    private @Nullable TransportProvider provider;
    private @Nullable TransportEndpoint endpoint;

    /** Whether the provider is dropped if its trial fails. Otherwise there is none to return to. */
    private boolean hasFallback;

    /** Whether the provider's links must establish a connection before they can send. */
    private boolean needsConnections;

    /** The index of the interface that the endpoint is bound to, or 0. */
    private int interfaceNumber;

    /** Why the provider cannot open the endpoint; empty if it is open or there is no provider. */
    private String problem = "";

    /** The cluster keys for transports that authenticate their peers, or null if none were set. */
    private @Nullable LinkKeys keys;

    /** The last failure in the node's own handling of a packet, for which the transport is not to blame. */
    private @Nullable Throwable listenerFailure;

    SharedEndpoint(
            EventLoop loop,
            PacketReceiver receiver,
            LinkStates linkStates,
            CryptoSlots crypto,
            String transport,
            InetSocketAddress local,
            InterfaceNumbers interfaces,
            int ipDscp,
            ControlSender control,
            ProviderFailures failures) {
        this.loop = loop;
        this.receiver = receiver;
        this.linkStates = linkStates;
        this.crypto = crypto;
        this.transport = transport;
        this.local = local;
        this.interfaces = interfaces;
        this.ipDscp = ipDscp;
        this.pollTimer = loop.newTimer(this::poll);
        this.failures = failures;
        // A transport may release its address late, so each round tries to open it.
        this.trial = new TransportTrial(loop, control, crypto, this::open, this::trialFailed);
    }

    void add(Link link) {
        rename(link.settings().local());
        links.add(link);
        link.setEndpoint(this);
        connect(link);
    }

    @Override
    public boolean isOpen() {
        return endpoint != null;
    }

    @Override
    public String problem() {
        return problem;
    }

    /**
     * Returns whether this endpoint's links learn their peers' addresses from incoming packets, or null if it has no
     * links.
     */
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

    @Override
    public void rename(InetSocketAddress renamed) {
        local = renamed;
    }

    @Override
    public void reconnect(Link link) {
        closeTransportLink(link);
        connect(link);
    }

    /** Removes a link, and returns whether it was the last one. */
    boolean remove(Link link) {
        links.remove(link);
        trial.forget(link);
        disconnect(link);
        link.setEndpoint(null);
        return links.isEmpty();
    }

    /** Selects the provider from the available ones, which are ordered by ranking. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    void useProviders(List<TransportProvider> available, Consumer<Link> beforeClosing) {
        List<TransportProvider> named = available.stream()
                .filter(candidate -> candidate.name().equals(transport))
                .toList();
        List<TransportProvider> working = named.stream()
                .filter(candidate -> !failures.isDropped(candidate))
                .toList();
        TransportProvider current = provider;
        // A provider that has failed is better than none, because it may still serve some links.
        TransportProvider next = choose(working.isEmpty() ? named : working);
        if (next != null && next == current) {
            hasFallback &= working.size() > 1;
            if (working.isEmpty()) {
                trial.cancel();
            }
            return;
        }
        links.forEach(beforeClosing);
        if (next != null && current != null) {
            hasFallback = working.size() > 1 && !failures.isDropped(current);
            replaceProvider(next);
        } else {
            close();
            provider = next;
            open();
        }
    }

    /** Keeps the current provider, because a change can lose packets, unless its bundle has a later version. */
    private @Nullable TransportProvider choose(List<TransportProvider> candidates) {
        TransportProvider current = provider;
        if (current == null || !candidates.contains(current)) {
            return candidates.isEmpty() ? null : candidates.get(0);
        }
        return candidates.stream()
                .filter(candidate -> failures.origin(candidate).succeeds(failures.origin(current)))
                .findFirst()
                .orElse(current);
    }

    /** Changes the provider within one task. The links stay up if the new one can send immediately. */
    private void replaceProvider(TransportProvider next) {
        trial.start(links, needsConnections);
        loadCode(next);
        links.forEach(this::closeTransportLink);
        release(endpoint);
        endpoint = null;
        links.forEach(link -> link.reportedUnreachable = false);
        provider = next;
        open();
        for (Link link : List.copyOf(links)) {
            if (link.transportLink() == null || needsConnections) {
                linkStates.down(link);
            } else if (link.isConnected()) {
                linkStates.transportReplaced(link);
            }
        }
    }

    /**
     * Lets a provider load its classes while the address is still taken. That shortens the time in which the port is
     * closed, and a peer that sends to a closed port takes its link down.
     */
    private void loadCode(TransportProvider next) {
        try {
            if (trial.isRunning()) {
                next.open(loop, onInterface(local), new TransportSettings(ipDscp), this)
                        .close();
            }
        } catch (Throwable expected) {
            // Any failure other than the taken address repeats itself in the real attempt.
        }
    }

    private void trialFailed(String reason) {
        if (provider != null && hasFallback) {
            failures.drop(provider, new FailedCheckException(reason + (problem.isEmpty() ? "" : ": " + problem)));
        } else {
            trial.cancel();
        }
    }

    boolean isOnTrial() {
        return trial.isRunning();
    }

    String transport() {
        return transport;
    }

    @Nullable
    TransportProvider provider() {
        return provider;
    }

    /** Returns a log message if the transport has no provider. */
    Optional<String> missingProvider() {
        return provider != null
                ? Optional.empty()
                : Optional.of("transport: No provider for " + transport + ": links at " + local
                        + " stay down until you install a bundle that provides this transport");
    }

    void useKeys(@Nullable LinkKeys newKeys) {
        keys = newKeys;
        TransportEndpoint open = endpoint;
        if (open == null || newKeys == null) {
            return;
        }
        try {
            open.useKeys(newKeys);
        } catch (Throwable e) {
            closeEndpoint(); // the endpoint might otherwise still accept a removed key
            cannotOpen(Link.formatAddress(local) + ": " + transport + " failed to change its key: " + e, e);
        }
    }

    /** Takes all links down and releases the address. */
    void close() {
        pollTimer.cancel();
        trial.cancel();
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
        release(closing);
    }

    private void release(@Nullable TransportEndpoint closing) {
        if (closing != null) {
            try {
                closing.close();
            } catch (Throwable e) {
                LOG.warn("transport: The {} transport failed to close its socket at {}", transport, local, e);
            }
        }
    }

    @Override
    public void received(ByteBuffer packet, InetSocketAddress source) {
        try {
            if (endpoint != null) {
                receiver.received(packet, source);
            }
        } catch (RuntimeException | Error e) {
            listenerFailure = e;
            throw e;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The transport passes on the instance that it has caught.
    public void failed(Throwable cause) {
        if (provider == null || cause == listenerFailure) {
            LOG.error("rx: Cannot process a packet that arrived at {}", Link.formatAddress(local), cause);
        } else {
            failures.drop(provider, cause);
        }
    }

    @Override
    public void authenticationFailed(InetSocketAddress peer) {
        receiver.connectionNotAuthentic(peer);
    }

    @Override
    public void packetTooLong(TransportLink transportLink, int packetSizeBytes, int pathMtuBytes) {
        Link link = find(transportLink);
        if (link == null) {
            return;
        }
        link.batches.packetTooLong(packetSizeBytes, pathMtuBytes);
        if (!link.pathMtu.packetTooLong(packetSizeBytes, pathMtuBytes)) {
            LOG.debug("pmtud: {} rejected a packet of {} bytes, path MTU {}", link, packetSizeBytes, pathMtuBytes);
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
        // A firewall can report a closed port too, so this says nothing about the peer's process.
        unreachable(transportLink, reason);
    }

    /** Runs once per second to retry an address that failed, or to detect a recreated interface. */
    private void poll() {
        int number = interfaceNumber();
        if (endpoint != null && number != 0 && number != interfaceNumber) {
            LOG.info("transport: The interface of {} was recreated; reopening its links", local.getHostString());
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

    /**
     * Adds the interface index to a link-local address. The peer's address uses the same interface as the local one.
     */
    private InetSocketAddress onInterface(InetSocketAddress address) {
        if (interfaceNumber == 0 || !address.getAddress().isLinkLocalAddress()) {
            return address;
        }
        try {
            byte[] bytes = address.getAddress().getAddress();
            return new InetSocketAddress(Inet6Address.getByAddress(null, bytes, interfaceNumber), address.getPort());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("The link-local address is not an IPv6 address", e);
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
                LOG.warn(
                        "transport: The interface of {} does not exist; its links stay down until it does",
                        local.getHostString());
                problem = Link.formatAddress(local) + ": its network interface does not exist yet";
            }
            pollTimer.start(POLL_INTERVAL_NANOS);
            return;
        }
        try {
            endpoint = currentProvider.open(loop, onInterface(local), new TransportSettings(ipDscp), this);
        } catch (IOException e) {
            cannotOpen(String.valueOf(e.getMessage()), null);
            return;
        } catch (Throwable e) {
            cannotOpen(Link.formatAddress(local) + ": " + transport + " failed: " + e, e);
            return;
        }
        useKeys(keys);
        if (endpoint == null) {
            return;
        }
        if (!problem.isEmpty()) {
            LOG.info("transport: {} is open now, after earlier attempts failed", Link.formatAddress(local));
            problem = "";
        }
        if (isLinkLocal()) {
            pollTimer.start(POLL_INTERVAL_NANOS);
        }
        for (Link link : List.copyOf(links)) {
            connect(link);
        }
    }

    /**
     * Logs why the address cannot be opened, once for each reason, and schedules a retry. An unexpected exception also
     * drops the provider.
     */
    private void cannotOpen(String reason, @Nullable Throwable bug) {
        if (bug != null && provider != null) {
            failures.drop(provider, bug);
        }
        if (!problem.equals(reason)) {
            LOG.error("transport: {} (retrying every second)", reason);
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
            TransportLink connected = open.connect(onInterface(remote));
            needsConnections = !connected.isConnected();
            GuardedLink guarded = new GuardedLink(connected, remote, failure -> {
                link.reportedUnreachable = true;
                failures.drop(currentProvider, failure);
            });
            link.opened(guarded, currentProvider.overheadBytes(), crypto.overhead());
        } catch (IllegalArgumentException e) { // The address is at fault.
            LOG.error("transport: Cannot connect {} over {}", link, transport, e);
        } catch (Throwable e) {
            failures.drop(currentProvider, e);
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
        closing.close();
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    private @Nullable Link find(TransportLink transportLink) {
        for (Link link : links) {
            if (link.transportLink() instanceof GuardedLink guarded && guarded.target() == transportLink) {
                return link;
            }
        }
        return null;
    }
}
