package carousel.engine.internal.reload;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.config.ReloadPlan.LinkChange;
import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.LoopbackAddresses;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.config.FailureDetection;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.internal.log.Priority;
import carousel.api.internal.totem.Totem;
import carousel.api.knet.KnetSettings;
import carousel.text.value.ValueReader;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the running configuration and applies changes to the links and the ring (config reference 9). A change is
 * atomic: if one step fails, the earlier steps are rolled back.
 */
public final class RunningConfiguration {
    private static final Logger LOG = SubsystemLog.of("TOTEM");

    /** Applies new logging settings. */
    @FunctionalInterface
    public interface Log {
        void apply(LoggingConfiguration settings) throws IOException;
    }

    private final Knet knet;
    private final Totem totem;
    private final Log log;
    private final LinkKeyChange linkKey;
    private volatile ClusterConfiguration current;
    private String loggedDetection = "";
    /** The knet crypto slot (1 or 2) for outgoing packets, or {@link Knet#CLEAR} if they are unencrypted. */
    private int cryptoSlot;
    /** The key change in progress, or null if there is none. */
    private @Nullable CryptoChange cryptoChange;

    /**
     * A change from one crypto slot to another. {@link Knet#CLEAR} stands for unencrypted traffic.
     *
     * @param next the settings of the target slot
     */
    private record CryptoChange(int from, int to, @Nullable CryptoSettings next) {}

    public RunningConfiguration(ClusterConfiguration configuration, Knet knet, Totem totem, Log log) {
        this.knet = knet;
        this.totem = totem;
        this.log = log;
        linkKey = new LinkKeyChange(knet::setLinkKeys);
        current = configuration;
        cryptoSlot = configuration.knet().crypto() == null ? Knet.CLEAR : 1;
    }

    public ClusterConfiguration get() {
        return current;
    }

    /** Returns how long this node may be paused without being removed, according to its configuration. Thread-safe. */
    public long toleratedPauseMillis() {
        long satelliteMillis = totem.parentTimeoutMillis();
        return satelliteMillis > 0 ? satelliteMillis : FailoverConfiguration.toleratedPauseMillis(current);
    }

    /** Implements {@link carousel.api.service.ServiceContext#isGroupLimited}. */
    public boolean isGroupLimited(String group) {
        if (totem.parentTimeoutMillis() > 0) {
            return false;
        }
        String large = current.keys().get("totem.large_groups");
        // Some C clients count the final NUL as part of the name.
        String name = group.endsWith("\0") ? group.substring(0, group.length() - 1) : group;
        return large == null
                || !ValueReader.split(large, ValueReader.Source.SECTION).contains(name);
    }

    /** Adds all other nodes and their links to the link manager. */
    public void openLinks() {
        linkKey.replace(current.key());
        configureExtensions();
        NodeConfiguration local = current.local();
        local.addresses().keySet().forEach(number -> logLink(current, number));
        for (NodeConfiguration peer : current.nodes()) {
            if (peer.nodeId() != local.nodeId()) {
                knet.addHost(peer.nodeId(), peer.name());
                for (int number : peer.addresses().keySet()) {
                    knet.addLink(peer.nodeId(), link(current, peer, number));
                }
            }
        }
    }

    /** Applies the settings that Corosync does not have. */
    private void configureExtensions() {
        String detection = FailureDetection.explain(current);
        if (!detection.equals(loggedDetection) && totem.parentTimeoutMillis() == 0) {
            loggedDetection = detection;
            LOG.info(Priority.NOTICE, "Failure detection is {}.", detection);
        }
        knet.connectivity().configure(FailoverConfiguration.forLinks(current));
        totem.setFailover(FailoverConfiguration.forRing(current));
        totem.setTokenParking(!"no".equals(EngineKeys.TOKEN_PARKING.valueIn(current.keys())));
    }

    /** Logs a link in Corosync's wording: once per link number, not per peer. */
    private static void logLink(ClusterConfiguration configuration, int number) {
        InetAddress from = configuration.local().addresses().get(number);
        InterfaceConfiguration settings = configuration.interfaces().get(number);
        if (from != null && settings != null) {
            LOG.info("Configuring link {}", number);
            LOG.info(
                    "Configured link number {}: local addr: {}, port={}",
                    number,
                    AddressText.of(from),
                    settings.port());
        }
    }

    private static LinkSettings link(ClusterConfiguration configuration, NodeConfiguration peer, int number) {
        InterfaceConfiguration settings = configuration.interfaces().get(number);
        InetAddress from = configuration.local().addresses().get(number);
        InetAddress to = peer.addresses().get(number);
        if (settings == null || from == null || to == null) {
            throw new IllegalStateException("The configuration has no interface or local address for link " + number);
        }
        return new LinkSettings(
                number,
                settings.transport(),
                LoopbackAddresses.usable(from, settings.port()),
                LoopbackAddresses.usable(to, settings.port()),
                settings.priority(),
                settings.pingIntervalMillis(),
                settings.pingTimeoutMillis(),
                settings.pingPrecision(),
                settings.pongCount());
    }

    /**
     * Applies a change.
     *
     * @throws ConfigurationException if any part is rejected; nothing is changed in that case
     */
    void apply(ReloadPlan change) throws ConfigurationException {
        Deque<Runnable> undo = new ArrayDeque<>();
        String part = "Crypto configuration is not valid: ";
        try {
            prepareCrypto(change, undo);
            part = "Configuration is not valid: ";
            changeCompression(change, undo);
            changeRing(change, undo);
            changeHandle(change.running().knet(), change.next().knet(), undo);
            changeLinks(change, undo);
            changeLog(change); // This is the last step, so it never has to be rolled back.
        } catch (IllegalArgumentException | IOException e) {
            undo.forEach(Runnable::run);
            String text = String.valueOf(e.getMessage());
            String file = change.next().file().toString();
            throw new ConfigurationException(
                    ExitStatus.CONFIGURATION, List.of(new ConfigurationProblem(file, 0, text, part)));
        }
        current = change.next();
        configureExtensions();
        change.links().stream()
                .filter(link -> link.kind() == LinkChange.Kind.ADDED
                        && link.nodeId() == current.local().nodeId())
                .forEach(link -> logLink(current, link.linkNumber()));
    }

    private void prepareCrypto(ReloadPlan change, Deque<Runnable> undo) {
        if (!change.cryptoChanged()) {
            if (change.keyChanged()) {
                linkKey.replace(change.next().key());
                undo.push(() -> linkKey.replace(change.running().key()));
            }
            return;
        }
        CryptoSettings next = change.next().knet().crypto();
        CryptoChange ready = cryptoChange;
        if (ready != null && !Objects.equals(next, ready.next())) {
            throw new IllegalArgumentException(
                    "The previous key change has not finished on all nodes yet; reload" + " again later");
        }
        if (ready == null) {
            if (!Objects.equals(next, change.running().knet().crypto())) {
                prepareSlot(next);
            }
            linkKey.prepare(change.next().key());
            undo.push(this::forgetKey);
        }
    }

    private void prepareSlot(@Nullable CryptoSettings next) {
        int slot = next == null ? Knet.CLEAR : cryptoSlot == 1 ? 2 : 1;
        if (next == null) {
            knet.setClearTrafficAllowed(true);
        } else {
            knet.setCrypto(slot, next);
        }
        cryptoChange = new CryptoChange(cryptoSlot, slot, next);
    }

    /**
     * Starts to accept packets encrypted with the key of a pending reload, before the rest of the new configuration has
     * been checked.
     */
    void expectKey(@Nullable CryptoSettings next) {
        if (next == null
                || cryptoChange != null
                || Objects.equals(next, current.knet().crypto())) {
            return;
        }
        try {
            prepareSlot(next);
            linkKey.prepare(ClusterSecret.of(next.key()));
        } catch (IllegalArgumentException e) {
            LOG.debug("Cannot prepare the new key, so the change will be rejected", e);
        }
    }

    /** Discards the new key if it is prepared but not yet activated. */
    void forgetKey() {
        linkKey.forget();
        CryptoChange move = cryptoChange;
        if (move == null || cryptoSlot == move.to()) {
            return;
        }
        if (move.to() == Knet.CLEAR) {
            knet.setClearTrafficAllowed(false);
        } else {
            knet.setCrypto(move.to(), null);
        }
        cryptoChange = null;
    }

    /** Returns whether a new key is prepared, or the old key is still accepted. */
    public boolean isCryptoChanging() {
        return cryptoChange != null || linkKey.isChanging();
    }

    /** Encrypts with the new key, which all members can now decrypt. This is the second phase of a key change. */
    public void activateCrypto() {
        linkKey.activate();
        CryptoChange move = cryptoChange;
        if (move != null) {
            knet.useCrypto(move.to());
            cryptoSlot = move.to();
            if (!Objects.equals(move.next(), current.knet().crypto())) {
                // The reload that contains this key is still waiting for host name resolution, so record the key in the
                // running configuration now.
                current = current.withKnet(current.knet().withCrypto(move.next()));
            }
        }
    }

    /** Discards the old key, which no member uses any more. This is the third phase of a key change. */
    public void cleanUpCrypto() {
        linkKey.cleanUp();
        CryptoChange move = cryptoChange;
        if (move == null || cryptoSlot != move.to()) {
            return;
        }
        if (move.from() != Knet.CLEAR) {
            knet.setCrypto(move.from(), null);
        }
        if (move.to() != Knet.CLEAR) {
            knet.setClearTrafficAllowed(false);
        }
        cryptoChange = null;
    }

    private void changeCompression(ReloadPlan change, Deque<Runnable> undo) {
        if (change.compressionChanged()) {
            knet.setCompression(change.next().knet().compression());
            undo.push(() -> knet.setCompression(change.running().knet().compression()));
        }
    }

    private void changeRing(ReloadPlan change, Deque<Runnable> undo) {
        if (!change.totemKeys().isEmpty()) {
            totem.update(change.next().totem());
            undo.push(() -> totem.update(change.running().totem()));
        }
    }

    private void changeLog(ReloadPlan change) throws IOException {
        if (change.loggingChanged()) {
            log.apply(change.next().logging());
        }
    }

    private void changeHandle(KnetSettings before, KnetSettings after, Deque<Runnable> undo) {
        if (before.policy() != after.policy()) {
            knet.setPolicy(after.policy());
            undo.push(() -> knet.setPolicy(before.policy()));
        }
        if (before.pmtudIntervalMillis() != after.pmtudIntervalMillis()
                || before.manualMtuBytes() != after.manualMtuBytes()) {
            knet.setPathMtu(after.pmtudIntervalMillis(), after.manualMtuBytes());
            undo.push(() -> knet.setPathMtu(before.pmtudIntervalMillis(), before.manualMtuBytes()));
        }
        if (before.accessLists() != after.accessLists()) {
            knet.setAccessLists(after.accessLists());
            undo.push(() -> knet.setAccessLists(before.accessLists()));
        }
    }

    private void changeLinks(ReloadPlan change, Deque<Runnable> undo) {
        for (NodeConfiguration node : change.removedNodes()) {
            knet.removeHost(node.nodeId());
            undo.push(() -> {
                knet.addHost(node.nodeId(), node.name());
                node.addresses()
                        .keySet()
                        .forEach(number -> knet.addLink(node.nodeId(), link(change.running(), node, number)));
            });
        }
        for (NodeConfiguration node : change.addedNodes()) {
            knet.addHost(node.nodeId(), node.name());
            undo.push(() -> knet.removeHost(node.nodeId()));
        }
        Map<Integer, NodeConfiguration> before = byId(change.running());
        Map<Integer, NodeConfiguration> after = byId(change.next());
        for (LinkChange link : change.links()) {
            NodeConfiguration peer = after.get(link.nodeId());
            if (peer != null && link.nodeId() != change.next().local().nodeId()) {
                changeLink(change, link, before.get(link.nodeId()), peer, undo);
                // Removed nodes are skipped. So is this node, because its sockets open and close together with the
                // links to
                // its peers.
            }
        }
    }

    private void changeLink(
            ReloadPlan change,
            LinkChange link,
            @Nullable NodeConfiguration before,
            NodeConfiguration after,
            Deque<Runnable> undo) {
        int nodeId = link.nodeId();
        int number = link.linkNumber();
        switch (link.kind()) {
            case REMOVED -> {
                knet.removeLink(nodeId, number);
                if (before != null) {
                    undo.push(() -> knet.addLink(nodeId, link(change.running(), before, number)));
                }
            }
            case ADDED -> {
                knet.addLink(nodeId, link(change.next(), after, number));
                undo.push(() -> knet.removeLink(nodeId, number));
            }
            case SETTINGS -> {
                knet.updateLink(nodeId, link(change.next(), after, number));
                if (before != null) {
                    undo.push(() -> knet.updateLink(nodeId, link(change.running(), before, number)));
                }
            }
        }
    }

    private static Map<Integer, NodeConfiguration> byId(ClusterConfiguration configuration) {
        Map<Integer, NodeConfiguration> nodes = new HashMap<>();
        configuration.nodes().forEach(node -> nodes.put(node.nodeId(), node));
        return nodes;
    }
}
