package carousel.console.internal.query;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.log.RecentLog;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.api.sam.Sam;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import carousel.console.internal.incident.SecretFilter;
import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.KeyListing;
import carousel.console.internal.support.NodeServices;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Responds to the queries about this node. Secrets are removed here, before they leave the node. Thread-safe. */
public final class NodeQueries {
    private static final int MAX_LOG_LINES = 500;
    private static final int MAX_LOG_CHARACTERS = 64_000;

    record LogLine(long epochMillis, String priority, String subsystem, String text) {}

    record Setting(String key, String value) {}

    private final NodeServices services;

    // Both are expensive with many satellites, and their inputs rarely change.
    private final LastResult<Map<String, String>, SecretFilter> secretFilter = new LastResult<>(SecretFilter::of);
    private final LastResult<SatelliteOverview, byte[]> encodedSatellites =
            new LastResult<>(overview -> Topic.encode(SatelliteTopic.of(overview)));

    public NodeQueries(NodeServices services) {
        this.services = services;
    }

    /** Returns a topic's data as JSON. Blocks, and throws a {@link ConsoleException} on failure. */
    public byte[] respond(Topic topic) {
        return switch (topic) {
            case PROCESS -> Topic.encode(ProcessDetails.current());
            case CLIENTS -> Topic.encode(Client.listOf(entries(CmapMap.STATS, Client.PREFIX)));
            case LOG -> Topic.encode(log());
            case CONFIGURATION -> Topic.encode(configuration());
            case GROUPS ->
                Topic.encode(GroupList.of(Blocking.result(services.cpg().groups())));
            case APPLICATIONS -> Topic.encode(services.has(Sam.class) ? applications() : List.of());
            case SATELLITES ->
                satellites().map(encodedSatellites::of).orElseGet(() -> Topic.encode(SatelliteTopic.NONE));
            case BALANCER -> Topic.encode(services.has(LoadBalancer.class) ? balancer() : BalancerStatus.NONE);
        };
    }

    /** Returns the filter for the secrets in the current configuration. */
    public SecretFilter secrets() {
        return secretFilter.of(services.configuration().keys());
    }

    private Map<String, CmapValue> entries(CmapMap map, String prefix) {
        return services.query(Cmap.class, cmap -> cmap.entries(map, prefix));
    }

    private Collection<LogLine> log() {
        if (!services.has(RecentLog.class)) {
            throw new ConsoleException(
                    "The node keeps no log of its own. See the log of the application that runs it.");
        }
        return newestLines(services.use(RecentLog.class, log -> log.lines(0, MAX_LOG_LINES)), secrets());
    }

    /** Limits the size of the log, because it crosses the ring every few seconds while a page shows it. */
    static Collection<LogLine> newestLines(List<RecentLog.Line> lines, SecretFilter secrets) {
        Deque<LogLine> newest = new ArrayDeque<>();
        int characters = 0;
        for (int i = lines.size() - 1; i >= 0 && characters < MAX_LOG_CHARACTERS; i--) {
            RecentLog.Line line = lines.get(i);
            newest.addFirst(
                    new LogLine(line.epochMillis(), line.priority(), line.subsystem(), secrets.masked(line.text())));
            characters += line.text().length();
        }
        return newest;
    }

    /** Reads the sections of corosync.conf from cmap, which also has the changes that were made at run time. */
    private List<Setting> configuration() {
        Set<String> prefixes = new HashSet<>(Set.of("runtime.config.", "logging.", "maglev.", "uidgid."));
        services.configuration()
                .keys()
                .keySet()
                .forEach(key -> prefixes.add(key.contains(".") ? key.substring(0, key.indexOf('.') + 1) : key));
        Map<String, CmapValue> values = new TreeMap<>();
        prefixes.forEach(prefix -> values.putAll(entries(CmapMap.ICMAP, prefix)));
        return KeyListing.of(values).entrySet().stream()
                .map(entry -> new Setting(entry.getKey(), SecretFilter.visibleValue(entry.getKey(), entry.getValue())))
                .toList();
    }

    private List<ApplicationDetails> applications() {
        SecretFilter secrets = secrets();
        return services.query(Sam.class, Sam::applications).stream()
                .map(status -> ApplicationDetails.of(status, secrets))
                .toList();
    }

    /** Returns nothing if this node is not a parent. */
    private Optional<SatelliteOverview> satellites() {
        if (!services.has(Satellites.class)) {
            return Optional.empty();
        }
        return services.query(
                Satellites.class,
                satellites -> satellites
                        .overview()
                        .thenApply(Optional::of)
                        .exceptionallyCompose(NodeQueries::emptyIfNoParent));
    }

    private static CompletableFuture<Optional<SatelliteOverview>> emptyIfNoParent(Throwable failure) {
        return failure.getCause() instanceof CorosyncException cause && cause.status() == CorosyncStatus.NOT_EXIST
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure);
    }

    private BalancerStatus balancer() {
        BalancerStatus status = services.query(LoadBalancer.class, LoadBalancer::status);
        SecretFilter secrets = secrets();
        return new BalancerStatus(
                status.problems().stream().map(secrets::masked).toList(),
                status.services(),
                status.backends().stream()
                        .map(backend -> backend.withCheckDetail(secrets.masked(backend.checkDetail())))
                        .toList(),
                status.floating());
    }
}
