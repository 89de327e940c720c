package carousel.config.internal.check;

import carousel.api.cmap.CmapValue;
import carousel.api.config.AccessRules;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.SystemConfiguration;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeReferences;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.LinkPolicy;
import carousel.api.totem.TotemSettings;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Dscp;
import carousel.config.internal.grammar.FileNames;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.grammar.Release;
import carousel.config.internal.host.HostSystem;
import carousel.config.internal.keys.QuorumKeys;
import carousel.config.internal.keys.SystemKeys;
import carousel.config.internal.keys.TotemKeys;
import carousel.config.internal.keys.UnusedKeys;
import carousel.text.net.SatelliteSection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates the keys of a parsed file and converts them to typed settings. The checks run in the same order as
 * Corosync's.
 */
public final class ConfigurationCheck {
    private static final int MAX_LINK_MODE_BYTES = 63;
    private static final int MAX_PMTUD_INTERVAL_SECONDS = 86_400;

    /** The maximum IPv4 packet size minus the IP and UDP headers, which is libknet's limit. */
    private static final int MAX_MANUAL_MTU_BYTES = 65_535 - 28;

    private final ConfigurationKeys keys;
    private final HostSystem host;
    private final NameTable names;

    /** The valid values of {@code knet_transport}. */
    private final Set<String> transports;

    /** Supplies the crypto settings and adds their errors to {@link #problems}. */
    private final Supplier<@Nullable CryptoSettings> cryptoSettings;

    private final Problems problems;

    /** Receives the errors that Corosync detects at startup but not with {@code corosync -t}. */
    private final Problems startProblems;

    private final List<String> warnings = new ArrayList<>();

    /** This machine's entry, if the file is the one that all satellites share. */
    private SatelliteSection.@Nullable Entry satellite;

    public ConfigurationCheck(
            ConfigurationKeys keys,
            HostSystem host,
            NameTable names,
            Set<String> transports,
            Supplier<@Nullable CryptoSettings> cryptoSettings,
            Problems problems,
            Problems startProblems) {
        this.keys = keys;
        this.host = host;
        this.names = names;
        this.transports = transports;
        this.cryptoSettings = cryptoSettings;
        this.problems = problems;
        this.startProblems = startProblems;
    }

    /**
     * Validates the keys and returns the settings.
     *
     * @param strict whether every host name must have an address, as for {@code corosync -t}
     * @param leaseReason why the node has the lease by default, or null
     */
    public ClusterConfiguration check(Path file, LocalName localName, boolean strict, @Nullable CmapValue leaseReason)
            throws ConfigurationException {
        if (!SizeLimits.check(keys, problems)) {
            problems.throwIfAny(); // The other checks resolve every name, and compare all pairs of nodes.
        }
        LoggingConfiguration logging = new LoggingCheck(keys, problems).check();
        boolean isSharedFile = SatelliteSection.isSharedFile(keys.published());
        List<NodeEntry> entries = isSharedFile ? List.of(localSatellite(localName)) : NodeEntries.of(keys);
        TotemTimers timers = new TotemTimers(keys, entries);
        Path stateDirectory = stateDirectory();
        TotemTransport transport = transport();
        CryptoSettings crypto = cryptoSettings.get();
        String linkMode = keys.text(TotemKeys.LINK_MODE);
        boolean linkModeTooLong = linkMode.getBytes(StandardCharsets.UTF_8).length > MAX_LINK_MODE_BYTES;
        if (linkModeTooLong) {
            problems.plain("totem.link_mode is too long");
        }
        AddressResolver resolver =
                new AddressResolver(names, keys.text(TotemKeys.IP_VERSION.name(), transport.defaultIpVersion()));
        NodeEntry local =
                isSharedFile ? entries.get(0) : new LocalNodeFinder(entries, host, names).find(localName.text());
        if (local == null && !SatelliteSection.subsections(keys.published()).isEmpty()) {
            problems.note("a satellite needs the file that \"carousel satellites config\" prints on a parent");
        }
        WitnessKeys.apply(keys, entries, local, problems);
        NodeList nodes = new NodeList(
                entries,
                local,
                "yes".equals(keys.text(TotemKeys.CLEAR_NODE_HIGH_BIT)),
                NameTracking.of(keys, strict),
                warnings);
        LinkSections links = new LinkSections(keys, transports);

        nodes.resolve(resolver, problems);
        links.validateStrings(transport, nodes.linkNumbers(), resolver, problems);
        nodes.validateIds(transport, problems);
        links.validateNumbers(transport, nodes.linkNumbers(), problems);
        if (transport == TotemTransport.UDP) {
            links.validateGroups(nodes.localAddresses(), resolver, problems);
        }
        nodes.validateLocal(localName, problems);
        if (keys.number(TotemKeys.VERSION.name(), 0) != 2 && !keys.isRejected(TotemKeys.VERSION.name())) {
            problems.invalid("This totem parser can only parse version 2 configurations.");
        }
        timers.validate(problems);
        nodes.validateLinks(transport == TotemTransport.UDP ? new TreeSet<>() : links.configured(), problems);
        LinkPolicy policy = linkModeTooLong ? LinkPolicy.PASSIVE : linkPolicy(linkMode);
        if (!transport.isKnet()) {
            checkLimitsOf(transport, nodes.linkNumbers().size(), crypto);
        }
        SystemConfiguration system = SystemSection.read(keys, startProblems);
        QuorumConfiguration quorum =
                new QuorumSection(keys).read(transport.isKnet() ? entries : nodes.withGeneratedIds());
        QuorumCheck.checkProvider(keys.text(QuorumKeys.PROVIDER), startProblems);
        new QuorumCheck(quorum, startProblems).check();
        nodes.noteLoopbackAddresses(problems);
        links.validatePingTimeouts(nodes.linkNumbers(), timers.tokenMillis, problems);
        problems.applyRelease(Release.of(keys));
        problems.throwIfAny();

        warnings.addAll(0, problems.notes());
        warnAboutOldKeys();
        String load = keys.text(UnusedKeys.PLOAD_COUNT);
        if (!Set.of("", "0", "off").contains(load)) {
            warnings.add("pload.count " + load + " has no effect in this version: there is no load generator.");
        }
        int localIndex = nodes.localIndex();
        var configurations = nodes.configurations();
        resolveNodeNames(configurations);
        int localNodeId = configurations.get(localIndex).nodeId();
        SortedSet<Integer> linkNumbers = new TreeSet<>(nodes.linkNumbers());
        TotemSettings totem = timers.settings(localNodeId, transport, warnings);
        KnetSettings knet = KnetSettings.defaults(localNodeId)
                .withPolicy(policy)
                .withPathMtu(pmtudIntervalMillis(), manualMtuBytes())
                .withAccessLists(!"no".equals(keys.text(TotemKeys.BLOCK_UNLISTED_IPS)))
                .withIpDscp(Dscp.of(keys.text(TotemKeys.IP_DSCP)))
                .withCompression(compression())
                .withCrypto(crypto);
        var interfaces = withSatellitePort(links.settings(linkNumbers, timers.tokenMillis, warnings));
        return new ClusterConfiguration(
                file,
                keys.published(),
                new ConfigurationMap(keys)
                        .withLocalNode(nodes.local())
                        .withNodeIds(nodes.withGeneratedIds())
                        .withMulticastAddresses(
                                transport == TotemTransport.UDP
                                        ? links.multicastAddresses(nodes.localAddresses())
                                        : new TreeMap<>(),
                                interfaces)
                        .withSettings(timers, totem, knet)
                        .withLinks(interfaces)
                        .withLeaseReason(leaseReason)
                        .build(),
                keys.text(TotemKeys.CLUSTER_NAME),
                totem,
                knet,
                interfaces,
                configurations,
                localIndex,
                Objects.requireNonNull(stateDirectory),
                system,
                logging,
                quorum,
                accessRules(),
                List.copyOf(warnings));
    }

    /** Replaces the names of nodes with their ids in the keys of Carousel's own sections. */
    private void resolveNodeNames(List<NodeConfiguration> nodes) throws ConfigurationException {
        Map<Integer, String> byId = new HashMap<>();
        nodes.forEach(node -> byId.put(node.nodeId(), node.name()));
        NodeNames nodeNames = new NodeNames(byId);
        Map<String, String> written = keys.published();
        Map<String, String> resolved = NodeReferences.resolve(written, nodeNames);
        NodeReferences.conflicts(resolved, nodeNames).forEach(problems::plain);
        problems.throwIfAny();
        warnings.addAll(NodeReferences.ambiguities(written, nodeNames));
        keys.replaceAll(resolved);
    }

    /** Returns this machine's entry of the section {@code satellites}, as the only node of a nodelist. */
    private NodeEntry localSatellite(LocalName localName) throws ConfigurationException {
        LocalSatelliteFinder finder = new LocalSatelliteFinder(keys.published(), host, names, problems);
        satellite = finder.find(localName);
        if (satellite == null) {
            problems.throwIfAny();
        }
        SatelliteSection.Entry entry = Objects.requireNonNull(satellite);
        String address = LocalSatelliteFinder.host(entry);
        if (!finder.canListenOn(entry)) {
            // The parents may reach a name at any address, and an IP address through NAT.
            if (!entry.address().isUnresolved() && !localName.isGiven()) {
                problems.note("this machine has the name of the satellite " + entry.name() + ", but not its address "
                        + address + ", so it listens on all addresses");
            }
            address = "ipv6".equals(keys.text(TotemKeys.IP_VERSION.name())) ? "::" : "0.0.0.0";
        }
        return new NodeEntry(0, entry.nodeId(), false, entry.name(), new TreeMap<>(Map.of(0, address)));
    }

    private SortedMap<Integer, InterfaceConfiguration> withSatellitePort(
            SortedMap<Integer, InterfaceConfiguration> links) {
        SatelliteSection.Entry entry = satellite;
        if (entry == null) {
            return links;
        }
        SortedMap<Integer, InterfaceConfiguration> copy = new TreeMap<>(links);
        copy.replaceAll((number, link) -> link.withPort(entry.address().getPort()));
        return Collections.unmodifiableSortedMap(copy);
    }

    private AccessRules accessRules() {
        return new AccessRules(ids("uidgid.config.uid."), ids("uidgid.config.gid."));
    }

    private SortedSet<Long> ids(String prefix) {
        SortedSet<Long> ids = new TreeSet<>();
        keys.withPrefix(prefix).keySet().forEach(key -> ids.add(Long.valueOf(key.substring(prefix.length()))));
        return Collections.unmodifiableSortedSet(ids);
    }

    private TotemTransport transport() {
        if (!Set.of("knet", "udp", "udpu").contains(keys.text(TotemKeys.TRANSPORT))) {
            problems.plain("Invalid transport type. Should be udpu, udp or knet");
        }
        return TotemTransport.of(keys);
    }

    private void checkLimitsOf(TotemTransport transport, int linkCount, @Nullable CryptoSettings crypto) {
        if (linkCount > 1) {
            problems.invalid(linkCount + " is too many configured interfaces for non-Knet transport.");
        }
        if (crypto != null) {
            problems.invalid("crypto_cipher & crypto_hash are only valid for the Knet transport.");
        }
        warnings.add("totem.transport " + transport.name().toLowerCase(Locale.ROOT)
                + " supports only one link and no encryption; consider moving all nodes to knet.");
    }

    private LinkPolicy linkPolicy(String linkMode) {
        return switch (linkMode) {
            case "passive" -> LinkPolicy.PASSIVE;
            case "active" -> LinkPolicy.ACTIVE;
            case "rr" -> LinkPolicy.RR;
            default -> {
                problems.invalid("The Knet link mode \"" + linkMode
                        + "\" specified is invalid.  It must be active, passive or rr.");
                yield LinkPolicy.PASSIVE;
            }
        };
    }

    private long pmtudIntervalMillis() {
        long seconds = keys.numberOrDefault(TotemKeys.KNET_PMTUD_INTERVAL);
        if (seconds > MAX_PMTUD_INTERVAL_SECONDS) {
            warnings.add("totem.knet_pmtud_interval " + seconds + " is more than " + MAX_PMTUD_INTERVAL_SECONDS
                    + " seconds, using " + MAX_PMTUD_INTERVAL_SECONDS + ".");
            seconds = MAX_PMTUD_INTERVAL_SECONDS;
        }
        return seconds * 1000;
    }

    private int manualMtuBytes() {
        int configured = keys.intOrDefault(TotemKeys.KNET_MTU);
        if (configured > MAX_MANUAL_MTU_BYTES) {
            warnings.add("totem.knet_mtu " + configured + " is more than " + MAX_MANUAL_MTU_BYTES
                    + " bytes, using path MTU discovery instead.");
            return 0;
        }
        return configured;
    }

    private @Nullable CompressionSettings compression() {
        String model = keys.text(TotemKeys.KNET_COMPRESSION_MODEL.name());
        return model == null
                ? null
                : new CompressionSettings(model, keys.intOrDefault(TotemKeys.KNET_COMPRESSION_THRESHOLD), (int)
                        keys.number(TotemKeys.KNET_COMPRESSION_LEVEL));
    }

    private @Nullable Path stateDirectory() {
        String text = keys.text(SystemKeys.STATE_DIR);
        Path directory = FileNames.path(text);
        if (directory == null) {
            problems.plain("Cannot chdir to state directory " + text + ". No such file or directory");
        }
        return directory;
    }

    /** Warns, in Corosync's wording, about legacy keys that the nodelist overrides. */
    private void warnAboutOldKeys() {
        int before = warnings.size();
        if (keys.text(UnusedKeys.NODEID.name()) != null) {
            warnings.add(
                    "nodeid in totem section is deprecated and ignored. Nodelist (or autogenerated) nodeid is going"
                            + " to be used.");
        }
        var interfaces = keys.withPrefix("totem.interface.").keySet();
        if (interfaces.stream().anyMatch(key -> key.endsWith(".bindnetaddr"))) {
            warnings.add("interface section bindnetaddr is used together with nodelist. Nodelist one is going to be"
                    + " used.");
        }
        if (interfaces.stream().anyMatch(key -> key.contains(".member."))) {
            warnings.add("member section is used together with nodelist. Members ignored.");
        }
        if (warnings.size() > before) {
            warnings.add("Please migrate config file to nodelist.");
        }
    }
}
