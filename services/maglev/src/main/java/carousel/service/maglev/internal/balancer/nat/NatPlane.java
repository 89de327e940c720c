package carousel.service.maglev.internal.balancer.nat;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.nat.Netfilter.Counter;
import carousel.service.maglev.internal.common.host.HostAddresses;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data plane {@code nat}. It keeps one nftables table equal to the {@link Ruleset} for the current state. */
public final class NatPlane implements DataPlane {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** Each attempt starts a process, so a lasting failure is not retried on every pass of the reconcile loop. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The rules that the kernel had when the plane last looked.
     *
     * @param digest the {@link Netfilter#digest} of the table; empty if the table must be written again
     * @param generation the kernel's generation before that digest
     */
    private record Installed(Ruleset rules, String digest, int generation) {}

    private final Predicate<String> poolUsesSnat;
    private final LongSupplier clockNanos;

    private @Nullable Ruleset desired;
    private volatile @Nullable Installed installed;
    private String failure = "";
    private long failureNanos;
    private String guardFailure = "";

    /** The generation in which the plane, without NAT pools, last found no table of its own. */
    private OptionalInt cleanGeneration = OptionalInt.empty();

    /** {@code poolUsesSnat} tells by a pool's name whether the balancer's address replaces the client's. */
    public NatPlane(Predicate<String> poolUsesSnat, LongSupplier clockNanos) {
        this.poolUsesSnat = poolUsesSnat;
        this.clockNanos = clockNanos;
    }

    @Override
    public String name() {
        return "nat";
    }

    @Override
    public boolean isForwarding() {
        return installed != null;
    }

    @Override
    public void install(ForwardingState state) throws IOException {
        Ruleset rules = new Ruleset(state, poolUsesSnat, ResetGuard.lastPort());
        desired = rules;
        follow(rules);
    }

    private void follow(Ruleset rules) throws IOException {
        guard(rules);
        try {
            removeUnwantedTable(rules);
            if (!rules.addresses().isEmpty()) {
                writeTable(rules);
            }
            failure = "";
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
            failureNanos = clockNanos.getAsLong();
            throw e;
        }
    }

    /** Sets the routing rules of the {@link ResetGuard}. NAT also works without them. */
    private void guard(Ruleset rules) {
        try {
            ResetGuard.set(rules.table(), rules.guardRules());
            guardFailure = "";
        } catch (IOException | LinkageError e) {
            guardFailure = rules.guardRules().isEmpty()
                    ? ""
                    : "A reload of the firewall with \"flush ruleset\" can reset NAT"
                            + " connections, because the kernel has rejected a routing rule (" + e.getMessage() + ").";
        }
    }

    private void removeUnwantedTable(Ruleset rules) throws IOException {
        Installed before = installed;
        if (before != null
                && (rules.addresses().isEmpty() || !before.rules().table().equals(rules.table()))) {
            Nft.run(before.rules().deleteScript());
            installed = null;
            if (!before.rules().table().equals(rules.table())
                    && !before.rules().guardRules().isEmpty()) {
                ResetGuard.set(before.rules().table(), Set.of());
            }
        } else if (before == null && rules.addresses().isEmpty() && hasLeftover(rules)) {
            Nft.run(rules.deleteScript());
            LOG.info("Deleted the nftables table {}, because no pool uses NAT.", rules.table());
        }
    }

    /** Returns whether a killed node has left the table behind, or a firewall has loaded a saved copy of it. */
    private boolean hasLeftover(Ruleset rules) {
        try {
            OptionalInt generation = OptionalInt.of(Netfilter.generation());
            if (!generation.equals(cleanGeneration)
                    && !Netfilter.counters(rules.table()).isEmpty()) {
                return true;
            }
            cleanGeneration = generation;
            return false;
        } catch (IOException withoutNftables) {
            return false;
        }
    }

    private void writeTable(Ruleset rules) throws IOException {
        Installed before = installed;
        boolean isIntact = before != null && isIntact(before);
        if (before != null && isIntact && before.rules().hasSameRules(rules)) {
            return;
        }
        int generationBefore = Netfilter.generation();
        if (before != null && isIntact) {
            Nft.run(script -> rules.writeUpdate(before.rules(), script));
        } else {
            Nft.run(rules::writeCreation);
        }
        if (before != null && !isIntact && !before.digest().isEmpty()) {
            LOG.warn("Restored the nftables table {}, which another program had changed", rules.table());
        }
        int generation = Netfilter.generation();
        String digest = Netfilter.digest(rules.table());
        // A firewall that restarts may load a saved copy of the table just after its repair. The digest would include
        // it.
        boolean isReliable = isIntact || Netfilter.generation() == generationBefore + 1;
        if (before == null
                || !isIntact
                || !rules.destinations().keepsConnectionsOf(before.rules().destinations())) {
            Netfilter.deleteConnections(rules.destinations()::isStale);
        }
        installed = isReliable ? new Installed(rules, digest, generation) : new Installed(rules, "", generationBefore);
    }

    /** Compares the table with the last digest. It reads the table only if some table of the host has changed. */
    private boolean isIntact(Installed expected) {
        try {
            int generation = Netfilter.generation();
            if (generation != expected.generation()) {
                if (!Netfilter.digest(expected.rules().table()).equals(expected.digest())) {
                    return false;
                }
                installed = new Installed(expected.rules(), expected.digest(), generation);
            }
            return true;
        } catch (IOException withoutNftables) {
            return false;
        }
    }

    @Override
    public PlaneStatus reconcile(ForwardingState state) {
        Ruleset rules = desired;
        Installed before = installed;
        if (rules == null) {
            return PlaneStatus.IDLE;
        }
        try {
            if (!rules.addresses().isEmpty() && rules.lastSourcePort() != ResetGuard.lastPort()) {
                install(state);
                return reconcile(state);
            }
            if (!rules.guardRules().isEmpty()) {
                guard(rules); // Network managers delete the rules that they do not know.
            }
            if (failure.isEmpty() ? needsRepair(rules, before) : isRetryDue()) {
                follow(rules);
            }
            if (!failure.isEmpty()) {
                return blocked(rules, failure);
            }
            return rules.addresses().isEmpty() ? PlaneStatus.IDLE : status(rules);
        } catch (IOException e) {
            return blocked(rules, String.valueOf(e.getMessage()));
        }
    }

    private boolean needsRepair(Ruleset rules, @Nullable Installed before) {
        return before == null ? hasLeftover(rules) : !isIntact(before);
    }

    private static PlaneStatus blocked(Ruleset rules, String problem) {
        Set<InetAddress> blocked = new HashSet<>();
        rules.addresses().forEach(address -> blocked.add(address.address()));
        return new PlaneStatus(List.of(), Set.of(), blocked, List.of(problem), false);
    }

    private boolean isRetryDue() {
        return clockNanos.getAsLong() - failureNanos >= RETRY_NANOS;
    }

    private PlaneStatus status(Ruleset rules) throws IOException {
        HostAddresses host = HostAddresses.read();
        Set<InetAddress> forwarded = new HashSet<>();
        Set<InetAddress> blocked = new HashSet<>();
        Set<String> problems = new LinkedHashSet<>();
        for (VirtualAddress address : rules.addresses()) {
            Optional<String> problem = obstacle(address, rules.backendsInUse(address), host);
            problem.ifPresent(problems::add);
            (problem.isPresent() ? blocked : forwarded).add(address.address());
        }
        if (!guardFailure.isEmpty()) {
            problems.add(guardFailure);
        }
        return new PlaneStatus(List.of(rules.table()), forwarded, blocked, List.copyOf(problems), false);
    }

    private static Optional<String> obstacle(VirtualAddress address, List<Backend> backends, HostAddresses host)
            throws IOException {
        if (backends.stream().allMatch(backend -> host.isLocal(backend.address()))) {
            return Optional.empty();
        }
        String setting =
                address.address() instanceof Inet4Address ? "net.ipv4.ip_forward" : "net.ipv6.conf.all.forwarding";
        try (InputStream value = Files.newInputStream(Path.of("/proc/sys", setting.replace('.', '/')))) {
            if (value.read() == '0') {
                return Optional.of("IP forwarding is off. Run \"sysctl -w " + setting + "=1\".");
            }
        }
        if (backends.stream().noneMatch(backend -> hasRoute(backend, host))) {
            return Optional.of("There is no route to the backends of pool " + address.pool() + ", such as "
                    + AddressText.of(backends.get(0).address()) + ". Add a route.");
        }
        return Optional.empty();
    }

    private static boolean hasRoute(Backend backend, HostAddresses host) {
        try {
            host.sourceFor(backend.address());
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }

    @Override
    public Map<String, Long> counters() {
        Installed current = installed;
        Map<String, Long> counts = new TreeMap<>();
        if (current == null) {
            return counts;
        }
        try {
            Map<String, Counter> counters = Netfilter.counters(current.rules().table());
            for (Ruleset.Statistic statistic : current.rules().statistics()) {
                Counter counter = counters.getOrDefault(statistic.counter(), new Counter(0, 0));
                if (statistic.countsFlows()) {
                    counts.put(statistic.keyPrefix() + "new_flows", counter.packets());
                } else {
                    counts.put(statistic.keyPrefix() + "packets", counter.packets());
                    counts.put(statistic.keyPrefix() + "bytes", counter.bytes());
                }
            }
        } catch (IOException e) {
            LOG.debug("Cannot read the counters of nftables", e); // The reconcile loop reports the cause.
        }
        return counts;
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        return new Verdict.Passed();
    }
}
