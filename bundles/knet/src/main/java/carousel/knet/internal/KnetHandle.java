package carousel.knet.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.knet.AccessRule;
import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkPolicy;
import carousel.api.knet.LinkStatus;
import carousel.api.loop.EventLoop;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.connectivity.ConnectivityMonitor;
import carousel.knet.internal.crypto.CryptoMismatch;
import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.data.Loopback;
import carousel.knet.internal.data.OpenChannels;
import carousel.knet.internal.data.PacketReceiver;
import carousel.knet.internal.data.ReassemblyPool;
import carousel.knet.internal.data.SequenceNumbers;
import carousel.knet.internal.data.Transmitter;
import carousel.knet.internal.endpoint.InterfaceNumbers;
import carousel.knet.internal.endpoint.SharedEndpoints;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HeartbeatTimer;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PathMtuDiscovery;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.provider.ProviderFailures;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements the link manager: owns the hosts and links, and the send and receive paths. Use it on the event loop only.
 */
public final class KnetHandle implements Knet {
    private static final Logger LOG = SubsystemLog.of("KNET");
    private static final long TRIAL_POLL_NANOS = 20_000_000L;

    private final int nodeId;
    private final CurrentSettings settings;
    private final EventLoop loop;
    private final Consumer<KnetHandle> whenClosed;
    private final HandleCounters counters = new HandleCounters();
    final HostTable hosts = new HostTable();
    final ReassemblyPool pool = new ReassemblyPool();
    private final CryptoSlots crypto;
    private final ProviderFailures failures;
    private final Compression compression;
    private final LinkStates linkStates;
    private final ControlSender control;
    private final Loopback loopback;
    private final Transmitter transmitter;
    private final OpenChannels channels = new OpenChannels();
    private final SharedEndpoints endpoints;
    private final HeartbeatTimer heartbeat;
    private final ConnectivityMonitor monitor;
    private final MissingProviders missingProviders;
    private final ProviderReport providerReport;
    private ProviderSet currentProviders = ProviderSet.NONE;

    /** Supplies the providers if one has been added since they were last read. Any thread may set it. */
    private final AtomicReference<@Nullable Supplier<ProviderSet>> addedProviders = new AtomicReference<>();

    private boolean closed;

    KnetHandle(
            KnetSettings settings,
            EventLoop loop,
            KnetListener listener,
            InterfaceNumbers interfaces,
            Consumer<KnetHandle> whenClosed) {
        this(settings, loop, listener, interfaces, whenClosed, LOG);
    }

    /** @param logger receives the reports of missing providers and wrong keys */
    KnetHandle(
            KnetSettings settings,
            EventLoop loop,
            KnetListener listener,
            InterfaceNumbers interfaces,
            Consumer<KnetHandle> whenClosed,
            Logger logger) {
        missingProviders = new MissingProviders(logger);
        this.nodeId = settings.hostId();
        this.settings = new CurrentSettings(settings);
        this.loop = loop;
        this.whenClosed = whenClosed;
        failures = new ProviderFailures(
                logger,
                (task, delayNanos) -> loop.newTimer(task).start(delayNanos),
                () -> useProviders(currentProviders));
        crypto = new CryptoSlots(failures);
        logManualMtu(settings.manualMtuBytes());
        CryptoSettings cryptoSettings = settings.crypto();
        if (cryptoSettings != null) {
            crypto.configure(1, cryptoSettings);
            crypto.useForTransmit(1);
            crypto.allowUnencrypted(false);
        }
        SequenceNumbers sequence = new SequenceNumbers();
        compression = new Compression(loop, settings.compression(), counters, missingProviders, failures);
        linkStates = new LinkStates(loop, this.settings, hosts, crypto, listener);
        control = new ControlSender(nodeId, loop, hosts, sequence, crypto, compression, counters);
        monitor = new ConnectivityMonitor(nodeId, loop, hosts, linkStates, control, listener);
        loopback = new Loopback(nodeId, loop, listener);
        transmitter = new Transmitter(
                loop, this.settings, hosts, linkStates, sequence, compression, crypto, control, counters, nodeId);
        PacketReceiver receiver = new PacketReceiver(
                loop,
                this.settings,
                hosts,
                linkStates,
                control,
                crypto,
                compression,
                pool,
                counters,
                listener,
                channels,
                new CryptoMismatch(loop, hosts, logger),
                monitor);
        endpoints = new SharedEndpoints(
                loop,
                receiver,
                linkStates,
                crypto,
                interfaces,
                settings.ipDscp(),
                control,
                failures,
                monitor::announceClosing);
        heartbeat = new HeartbeatTimer(loop, hosts, linkStates, control, compression, monitor, listener);
        providerReport = new ProviderReport(endpoints, compression, crypto, failures, logger);
    }

    void start(ProviderSet providers) {
        if (!closed) {
            heartbeat.start();
            useProviders(providers);
        }
    }

    /**
     * Makes the event loop use a new provider. Any thread may call this. A reload starts its providers while the loop
     * waits, and then changes the settings before queued tasks run, so such changes also look for new providers.
     */
    void providerAdded(Supplier<ProviderSet> providers) {
        addedProviders.set(providers);
        loop.execute(this::useAddedProviders);
    }

    private void useAddedProviders() {
        Supplier<ProviderSet> providers = addedProviders.getAndSet(null);
        if (providers != null) {
            useProviders(providers.get());
        }
    }

    /** Sets the listener for compression models that a peer uses, but no provider offers. Call it before the start. */
    void setMissingModelListener(Consumer<String> listener) {
        compression.setMissingModelListener(listener);
    }

    /** Uses the current providers and releases those that were removed. */
    void useProviders(ProviderSet providers) {
        if (closed) {
            return;
        }
        currentProviders = providers;
        failures.setProviders(providers.all(), providers.origins());
        compression.useProviders(failures.named(providers.compressions(), Compression::checkedModel));
        CryptoOverhead before = crypto.overhead();
        crypto.useProviders(failures.named(providers.cryptos(), CryptoProvider::model));
        if (!crypto.overhead().equals(before)) {
            linkStates.rediscoverMtus();
        }
        endpoints.useProviders(failures.named(providers.transports(), TransportProvider::name));
        monitor.linksReopened();
        reportProviders();
    }

    /** Records that all bundles have started. From now on, a missing provider is reported as a fault. */
    void startupFinished() {
        missingProviders.startupFinished();
        if (!closed) {
            reportProviders();
        }
    }

    private void reportProviders() {
        List<String> warnings = new ArrayList<>(endpoints.missingProviders());
        compression.missingProvider().ifPresent(warnings::add);
        missingProviders.report(crypto.missingProviders(), warnings);
        providerReport.update(currentProviders, missingProviders.isStartupFinished());
    }

    /** Passes on why a provider of a bundle was dropped, as soon as no transport is on trial. */
    void whenTried(long bundleId, Consumer<Optional<String>> result) {
        if (endpoints.isOnTrial()) {
            loop.newTimer(() -> whenTried(bundleId, result)).start(TRIAL_POLL_NANOS);
        } else {
            result.accept(providerReport.failureOf(currentProviders, bundleId));
        }
    }

    List<String> lossesWithout(Set<Long> bundleIds) {
        return new ProviderNeeds(hosts, crypto, failures, endpoints, compression)
                .lossesWithout(currentProviders, bundleIds);
    }

    ProviderReport providerReport() {
        return providerReport;
    }

    /** Returns the problems of the providers and of the peers. Thread-safe. */
    Stream<Problem> problems() {
        return Stream.concat(providerReport().problems().stream(), monitor.problems().stream());
    }

    EventLoop loop() {
        return loop;
    }

    @Override
    public void addHost(int hostId, String name) {
        checkOpen();
        SettingsCheck.checkHostId(hostId);
        if (hostId == nodeId) {
            throw new IllegalArgumentException("Host " + hostId + " is the local node and cannot be added as a peer.");
        }
        if (hosts.get(hostId) != null) {
            throw new IllegalArgumentException("Host " + hostId + " has already been added.");
        }
        hosts.add(new PeerHost(hostId, name, pool, counters));
    }

    @Override
    public void removeHost(int hostId) {
        PeerHost host = hosts.find(hostId);
        if (host == null) {
            return;
        }
        for (int number = 0; number < MAX_LINKS; number++) {
            removeLink(hostId, number);
        }
        hosts.remove(host);
        monitor.hostRemoved(host);
        host.reset();
    }

    @Override
    public void addLink(int hostId, LinkSettings link) {
        checkOpen();
        PeerHost host = hosts.find(hostId);
        if (host == null) {
            throw new IllegalArgumentException("Host " + hostId + " is unknown. Add the host before its links.");
        }
        SettingsCheck.check(link);
        if (host.link(link.linkNumber()) != null) {
            throw new IllegalArgumentException("Host " + hostId + " already has link " + link.linkNumber() + ".");
        }
        useAddedProviders();
        endpoints.check(link);
        PathMtuDiscovery pathMtu = new PathMtuDiscovery(loop, linkStates, control, crypto, settings);
        Link added = new Link(host, link, pathMtu, crypto.overhead());
        host.setLink(link.linkNumber(), added);
        linkStates.switchTo(added, true);
        linkStates.usableLinksChanged(host);
        endpoints.add(added);
        heartbeat.sendFirstPing(added);
        reportProviders();
    }

    @Override
    public void updateLink(int hostId, LinkSettings changed) {
        Link link = existing(hostId, changed.linkNumber());
        SettingsCheck.check(changed);
        LinkSettings before = link.settings();
        if (!before.transport().equals(changed.transport())
                || !before.local().equals(changed.local())
                || !Objects.equals(before.remote(), changed.remote())) {
            throw new IllegalArgumentException("The transport and addresses of link " + link.number + " to host "
                    + hostId + " cannot be changed. Remove the link and add it again.");
        }
        link.update(changed);
        if (before.priority() != changed.priority()) {
            linkStates.usableLinksChanged(link.host);
        }
    }

    @Override
    public void setLinkEnabled(int hostId, int linkNumber, boolean enabled) {
        Link link = existing(hostId, linkNumber);
        if (!enabled) {
            monitor.announceClosing(link);
        }
        linkStates.switchTo(link, enabled);
        if (enabled) {
            monitor.linksReopened();
        }
    }

    @Override
    public void removeLink(int hostId, int linkNumber) {
        Link link = link(hostId, linkNumber);
        if (link != null) {
            monitor.announceClosing(link);
            link.host.setLink(linkNumber, null);
            endpoints.remove(link);
            reportProviders();
        }
    }

    @Override
    public void setAccessLists(boolean enabled) {
        settings.set(settings.get().withAccessLists(enabled));
    }

    @Override
    public void setAccessList(int hostId, int linkNumber, List<AccessRule> rules) {
        Link link = existing(hostId, linkNumber);
        if (!link.settings().isDynamic()) {
            throw new IllegalArgumentException("Link " + linkNumber + " to host " + hostId
                    + " is static and accepts only its peer's address. Only dynamic links have access lists.");
        }
        link.accessList().set(rules);
    }

    @Override
    public void setPolicy(LinkPolicy policy) {
        settings.set(settings.get().withPolicy(policy));
        for (PeerHost host : hosts.all()) {
            linkStates.usableLinksChanged(host);
        }
    }

    @Override
    public void setPathMtu(long intervalMillis, int manualMtuBytes) {
        settings.set(settings.get().withPathMtu(intervalMillis, manualMtuBytes));
        logManualMtu(manualMtuBytes);
        linkStates.rediscoverMtus();
    }

    /** Logs a manual MTU with libknet's wording. */
    private static void logManualMtu(int bytes) {
        LOG.info("pmtud: MTU manually set to: {}", bytes);
    }

    @Override
    public void setCompression(@Nullable CompressionSettings wanted) {
        CurrentSettings checked = new CurrentSettings(settings.get().withCompression(wanted));
        useAddedProviders();
        compression.configure(wanted);
        settings.set(checked.get());
        reportProviders();
    }

    @Override
    public void setCrypto(int slot, @Nullable CryptoSettings wanted) {
        useAddedProviders();
        crypto.configure(slot, wanted);
        reportProviders();
    }

    @Override
    public void setLinkKeys(LinkKeys keys) {
        endpoints.useKeys(keys);
    }

    @Override
    public void useCrypto(int slot) {
        crypto.useForTransmit(slot);
        linkStates.rediscoverMtus();
    }

    @Override
    public void setClearTrafficAllowed(boolean allowed) {
        crypto.allowUnencrypted(allowed);
    }

    @Override
    public void broadcast(ByteBuffer message, boolean withLoopback) {
        checkMessage(message);
        if (closed) {
            return;
        }
        if (withLoopback) {
            loopback.send(message);
        }
        transmitter.broadcast(message, OpenChannels.RING);
    }

    @Override
    public void unicast(int hostId, ByteBuffer message) {
        checkMessage(message);
        if (closed) {
            return;
        }
        if (hostId == nodeId) {
            loopback.send(message);
            return;
        }
        PeerHost host = hosts.find(hostId);
        if (host != null) {
            transmitter.unicast(host, message, OpenChannels.RING);
        }
    }

    @Override
    public Channel openChannel(int number, ChannelListener listener) {
        channels.open(number, listener);
        return new OpenChannel(number);
    }

    private final class OpenChannel implements Channel {
        private final int number;
        private boolean isOpen = true;

        OpenChannel(int number) {
            this.number = number;
        }

        @Override
        public void broadcast(ByteBuffer message) {
            checkMessage(message);
            if (isOpen && !closed) {
                transmitter.broadcast(message, number);
            }
        }

        @Override
        public void unicast(int hostId, ByteBuffer message) {
            checkMessage(message);
            PeerHost host = isOpen && !closed ? hosts.find(hostId) : null;
            if (host != null) {
                transmitter.unicast(host, message, number);
            }
        }

        @Override
        public void close() {
            if (isOpen) {
                isOpen = false;
                channels.close(number);
            }
        }
    }

    @Override
    public int dataMtuBytes() {
        return linkStates.dataMtuBytes();
    }

    @Override
    public List<LinkStatus> links() {
        List<LinkStatus> statuses = new ArrayList<>();
        statuses.add(loopback.status());
        for (PeerHost host : hosts.all()) {
            for (int number = 0; number < MAX_LINKS; number++) {
                Link link = host.link(number);
                if (link != null) {
                    statuses.add(link.status(crypto.overhead()));
                }
            }
        }
        statuses.sort(Comparator.comparingInt(LinkStatus::hostId).thenComparingInt(LinkStatus::linkNumber));
        return statuses;
    }

    @Override
    public Connectivity connectivity() {
        return monitor;
    }

    @Override
    public KnetStatistics statistics() {
        return counters.snapshot();
    }

    @Override
    public void clearStatistics() {
        counters.clear();
        loopback.clearStatistics();
        for (PeerHost host : hosts.all()) {
            for (int number = 0; number < MAX_LINKS; number++) {
                Link link = host.link(number);
                if (link != null) {
                    link.counters.clear(link.transportLink());
                }
            }
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        heartbeat.stop();
        monitor.close();
        loopback.close();
        for (PeerHost host : hosts.all()) {
            removeHost(host.id);
        }
        compression.close();
        crypto.close();
        whenClosed.accept(this);
    }

    private @Nullable Link link(int hostId, int linkNumber) {
        PeerHost host = hosts.find(hostId);
        return host == null || linkNumber < 0 || linkNumber >= MAX_LINKS ? null : host.link(linkNumber);
    }

    private Link existing(int hostId, int linkNumber) {
        Link link = link(hostId, linkNumber);
        if (link == null) {
            throw new IllegalArgumentException("Host " + hostId + " has no link " + linkNumber + ".");
        }
        return link;
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("The link manager is closed.");
        }
    }

    private static void checkMessage(ByteBuffer message) {
        if (!message.hasRemaining() || message.remaining() > MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException(
                    "The message has " + message.remaining() + " bytes, expected 1 to " + MAX_MESSAGE_BYTES + ".");
        }
    }
}
