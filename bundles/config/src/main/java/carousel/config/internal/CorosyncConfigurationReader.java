package carousel.config.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.compression.CompressionProvider;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.internal.config.FailureDetection;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.os.HostNames;
import carousel.api.transport.TransportProvider;
import carousel.config.internal.check.ConfigurationCheck;
import carousel.config.internal.check.LocalName;
import carousel.config.internal.check.NameLookup;
import carousel.config.internal.check.NameTable;
import carousel.config.internal.check.OfferedModels;
import carousel.config.internal.check.SatelliteFile;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.InvalidLineException;
import carousel.config.internal.grammar.KeyRules;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.host.HostSystem;
import carousel.config.internal.host.LocalHostSystem;
import carousel.config.internal.keys.TotemKeys;
import carousel.config.internal.reload.ConfigurationComparison;
import carousel.config.internal.reload.ReadOnlyKeys;
import carousel.config.internal.reload.ReloadDraft;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Reads corosync.conf and the files in the directory {@code uidgid.d} next to it. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CorosyncConfigurationReader implements ConfigurationReader {
    private static final String NODE_OPTION_HINT = "starts the node under another name";
    private static final String KNET_BUNDLE = "carousel.knet";
    private static final Path DEFAULT_AUTHKEY = Path.of(TotemKeys.KEYFILE.defaultValue());

    /** The values of {@code knet_transport} that Corosync accepts. They are valid even if no bundle offers them. */
    private static final Set<String> TRANSPORTS = Set.of("udp", "sctp");

    private final HostSystem host;
    private final Path authkey;
    private final NameLookup lookup = new NameLookup(this::hostNames, NameLookup.TIMEOUT_MILLIS);

    /** The C library's host name resolver. While this is null, the JVM's resolver is used. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable HostNames systemNames;

    /** Starts the on-demand bundles that a text names, and waits for them. Only the launcher provides it. */
    @Reference(target = "(carousel.demand=wait)", cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Consumer<String> demand;

    /** The transports that bundles offer. A name occurs once for each provider. */
    private final List<String> offeredTransports = new CopyOnWriteArrayList<>();

    private final List<String> cryptoModels = new CopyOnWriteArrayList<>();
    private final List<String> compressionModels = new CopyOnWriteArrayList<>();

    /** Whether crypto and compression models are required: true with knet links, false on a satellite node. */
    private volatile boolean needsModels;

    private volatile boolean expectsRingMember;

    /** Null in {@code carousel check}, which runs without an OSGi framework. */
    private volatile @Nullable BundleContext context;

    /** Creates a reader for the local machine. */
    @Activate
    public CorosyncConfigurationReader() {
        this(new LocalHostSystem(), DEFAULT_AUTHKEY);
    }

    CorosyncConfigurationReader(HostSystem host, Path authkey) {
        this.host = host;
        this.authkey = authkey;
    }

    @Activate
    void activate(BundleContext bundleContext) {
        context = bundleContext;
        if (isRingMember(bundleContext)) {
            expectRingMember();
        }
    }

    /** Returns whether the framework runs a distribution other than a satellite. An embedded node generates its file. */
    static boolean isRingMember(BundleContext framework) {
        return !Boolean.parseBoolean(framework.getProperty("carousel.embedded"))
                && Stream.of(framework.getBundles())
                        .noneMatch(bundle -> SatelliteFile.BUNDLE.equals(bundle.getSymbolicName()));
    }

    /** Warns about a satellite's file from now on. */
    void expectRingMember() {
        expectsRingMember = true;
    }

    private HostNames hostNames() {
        HostNames names = systemNames;
        return names == null ? host.names() : names;
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindTransport(TransportProvider provider) {
        offerTransport(provider.name());
    }

    void unbindTransport(TransportProvider provider) {
        offeredTransports.remove(provider.name());
    }

    /** Accepts this name as a value of {@code knet_transport} from now on. */
    void offerTransport(String name) {
        offeredTransports.add(name);
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindCrypto(CryptoProvider provider) {
        cryptoModels.add(provider.model());
    }

    void unbindCrypto(CryptoProvider provider) {
        cryptoModels.remove(provider.model());
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindCompression(CompressionProvider provider) {
        compressionModels.add(provider.model());
    }

    void unbindCompression(CompressionProvider provider) {
        compressionModels.remove(provider.model());
    }

    @Reference(
            service = KnetFactory.class,
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindLinkManager(ServiceReference<KnetFactory> factory) {
        Bundle bundle = factory.getBundle();
        if (bundle != null && KNET_BUNDLE.equals(bundle.getSymbolicName())) {
            requireModels();
        }
    }

    void unbindLinkManager(ServiceReference<KnetFactory> factory) {
        // Keep requiring the crypto and compression models while the knet bundle is being replaced.
    }

    /** Rejects a configuration from now on if no bundle offers its crypto or compression model. */
    void requireModels() {
        needsModels = true;
    }

    private void checkModelsAtStart(ClusterConfiguration configuration) throws ConfigurationException {
        List<String> crypto = new ArrayList<>(cryptoModels);
        List<String> compression = new ArrayList<>(compressionModels);
        BundleContext bundles = context;
        if (bundles != null) {
            crypto.addAll(InstalledModels.in(bundles, CryptoProvider.NAMESPACE));
            compression.addAll(InstalledModels.in(bundles, CompressionProvider.NAMESPACE));
        }
        checkModels(configuration, new OfferedModels(crypto, compression));
    }

    private void checkModelsOfChange(ClusterConfiguration next, ClusterConfiguration running)
            throws ConfigurationException {
        checkModels(next, new OfferedModels(cryptoModels, compressionModels).withModelsUsedBy(running));
    }

    private void checkModels(ClusterConfiguration configuration, OfferedModels offered) throws ConfigurationException {
        if (needsModels) {
            requireProviders(configuration.file(), offered.missing(configuration));
        }
    }

    /**
     * Throws if the list of missing providers is not empty. A starting node reacts by waiting for hot-deployed bundles
     * and then reading the configuration once more.
     */
    static void requireProviders(Path file, List<String> missing) throws ConfigurationException {
        Problems problems = new Problems(file.toString());
        missing.forEach(problems::awaitingProvider);
        problems.throwIfAny();
    }

    private SortedSet<String> transports() {
        SortedSet<String> transports = new TreeSet<>(TRANSPORTS);
        transports.addAll(offeredTransports);
        return transports;
    }

    /**
     * Returns the offered transports and those of existing links, so that a provider that is being replaced does not
     * block a reload.
     */
    private SortedSet<String> transports(ClusterConfiguration running) {
        SortedSet<String> transports = transports();
        running.interfaces().values().forEach(link -> transports.add(link.transport()));
        return transports;
    }

    @Override
    public ClusterConfiguration read(Path file, @Nullable String hostName) throws ConfigurationException {
        return check(file, LocalName.of(hostName, host, NODE_OPTION_HINT), true);
    }

    @Override
    public ClusterConfiguration check(Path file, @Nullable String hostName) throws ConfigurationException {
        return check(file, LocalName.of(hostName, host, "checks the file for another node"), false);
    }

    private ClusterConfiguration check(Path file, LocalName localName, boolean start) throws ConfigurationException {
        ParsedFile parsed = parse(file);
        ClusterConfiguration configuration = ReloadDraft.await(new NameTable(), lookup, names -> {
            Problems problems = parsed.problems();
            Problems startProblems = start ? problems : new Problems(file.toString());
            return checker(parsed, parsed.keys(), names, transports(), problems, startProblems)
                    .check(parsed.file(), localName, !start, parsed.leaseReason())
                    .withKey(parsed.key());
        });
        checkModelsAtStart(configuration);
        return configuration;
    }

    @Override
    public ReloadPlan reread(ClusterConfiguration running, @Nullable String hostName) throws ConfigurationException {
        return draft(running, hostName).await(running);
    }

    @Override
    public ReloadDraft draft(ClusterConfiguration running, @Nullable String hostName) {
        ParsedFile parsed = parse(running.file());
        return new ReloadDraft(
                parsed.crypto(), (now, names) -> plan(parsed, now, hostName, names), new NameTable(), lookup);
    }

    private ReloadPlan plan(ParsedFile parsed, ClusterConfiguration running, @Nullable String hostName, NameTable names)
            throws ConfigurationException {
        Problems problems = parsed.problems();
        ConfigurationKeys keys = parsed.keys();
        List<String> notices = ReadOnlyKeys.restore(keys, running);
        Problems startProblems = new Problems(parsed.file().toString());
        LocalName localName = LocalName.of(hostName, host, NODE_OPTION_HINT);
        names.keepTrackedNames(running);
        ClusterConfiguration read = checker(parsed, keys, names, transports(running), problems, startProblems)
                .check(parsed.file(), localName, false, parsed.leaseReason())
                .withKey(parsed.key());
        ConfigurationComparison comparison = new ConfigurationComparison(running, read);
        comparison.validate(problems);
        checkModelsOfChange(read, running);
        return comparison.change(notices);
    }

    @Override
    public ReloadPlan change(
            ClusterConfiguration running, @Nullable String hostName, String key, @Nullable CmapValue value)
            throws ConfigurationException {
        return draft(running, hostName, key, value).await(running);
    }

    @Override
    public ReloadDraft draft(
            ClusterConfiguration running, @Nullable String hostName, String key, @Nullable CmapValue value) {
        return new ReloadDraft(
                running.knet().crypto(),
                (now, names) -> plan(now, hostName, key, value, names),
                NameTable.of(running),
                lookup);
    }

    private ReloadPlan plan(
            ClusterConfiguration running,
            @Nullable String hostName,
            String key,
            @Nullable CmapValue value,
            NameTable names)
            throws ConfigurationException {
        Path file = running.file();
        Problems problems = new Problems(file.toString());
        ConfigurationKeys keys = ConfigurationKeys.of(running);
        if (ReadOnlyKeys.contains(key)) {
            problems.plain("The key " + key + " cannot be changed at run-time");
        }
        try {
            KeyRules.set(keys, key, value);
        } catch (InvalidLineException e) {
            problems.plain(e.text());
        }
        names.keepTrackedNames(running);
        startProviders(keys, running.knet().crypto());
        ClusterConfiguration next = new ConfigurationCheck(
                        keys,
                        host,
                        names,
                        transports(running),
                        () -> running.knet().crypto(),
                        problems,
                        new Problems(file.toString()))
                .check(
                        file,
                        LocalName.of(hostName == null ? running.local().name() : hostName),
                        false,
                        running.map().get(FailureDetection.LEASE_REASON_KEY))
                .withKey(running.key());
        ConfigurationComparison comparison = new ConfigurationComparison(running, next);
        comparison.validate(problems);
        checkModelsOfChange(next, running);
        return comparison.change(List.of());
    }

    @Override
    public CompletableFuture<List<InetAddress>> lookUp(String hostName) {
        return lookup.lookUp(hostName);
    }

    private ConfigurationCheck checker(
            ParsedFile parsed,
            ConfigurationKeys keys,
            NameTable names,
            Set<String> transports,
            Problems problems,
            Problems startProblems) {
        if (expectsRingMember) {
            SatelliteFile.problemOfRingMember(keys.published())
                    .ifPresent(problem -> problems.note(problem.message() + " " + problem.advice()));
        }
        return new ConfigurationCheck(
                keys, host, names, transports, () -> parsed.crypto(problems), problems, startProblems);
    }

    private ParsedFile parse(Path file) {
        BundleContext framework = context;
        boolean isEmbedded = framework != null && Boolean.parseBoolean(framework.getProperty("carousel.embedded"));
        ParsedFile parsed = FileParser.parse(file, host, authkey, isEmbedded);
        startProviders(parsed.keys(), parsed.crypto());
        return parsed;
    }

    /**
     * Starts the providers that these keys select, so that the checks find them. Do not call it on the event loop.
     *
     * @param crypto the effective settings, because encryption can be on although no key names a cipher or hash
     */
    private void startProviders(ConfigurationKeys keys, @Nullable CryptoSettings crypto) {
        Consumer<String> launcher = demand;
        if (launcher != null) {
            Map<String, String> settings = new HashMap<>(keys.withPrefix("totem."));
            // A name such as "web-cluster" selects no provider, but could contain the word that starts a bundle.
            settings.remove("totem.cluster_name");
            settings.remove("totem.keyfile");
            String values = String.join(" ", settings.values());
            launcher.accept(crypto == null ? values : values + " " + crypto.hash());
        }
    }
}
