package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.agreement.SlowStart;
import carousel.service.maglev.internal.common.agreement.StateAgreement;
import carousel.service.maglev.internal.common.config.ConfiguredProbes;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.Probe;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds forwarding states from the agreed state. They are identical on all nodes except for the local tunnel
 * addresses and {@link #deadFor}. Only lookup tables whose inputs have changed are rebuilt. Not thread-safe.
 */
final class StateFactory {
    private static final String BALANCERS = "balancers";

    /** The inputs of a lookup table: its size, and the names and weights of its backends. */
    private record Shares(int size, List<String> names, List<Integer> weights) {}

    private record Filled(Shares shares, LookupTable table, PoolReport report) {}

    private final int nodeId;
    private Map<String, Filled> tables = new HashMap<>();

    StateFactory(int nodeId) {
        this.nodeId = nodeId;
    }

    /**
     * Returns the probes that count as dead on this node. If the votes leave a pool without a backend, the node uses
     * those on its own host that pass its own check. Two servers that cannot reach each other vote each other down, and
     * the one that the clients reach must still serve.
     */
    static Set<String> deadFor(
            AgreedState agreed, MaglevSettings configuration, Placement hosts, Map<String, HealthFinding> findings) {
        Set<String> dead = new HashSet<>(agreed.dead());
        for (PoolSettings pool : configuration.pools().values()) {
            Check check = pool.check();
            if (check == null
                    || pool.backends().stream()
                            .anyMatch(backend ->
                                    state(pool, backend, agreed.dead(), hosts.standby()) == Backend.State.UP)) {
                continue;
            }
            for (BackendSettings backend : pool.backends()) {
                String probe = Probe.name(check, backend.address());
                HealthFinding own = findings.get(probe);
                if (hosts.own().contains(backend.address().getHostAddress())
                        && own != null
                        && own.isRun()
                        && own.isAlive()) {
                    dead.remove(probe);
                }
            }
        }
        return dead;
    }

    /**
     * Builds a state. It has no virtual addresses if this node is not a balancer.
     *
     * @param dead the result of {@link #deadFor}
     * @param standby the addresses of the backends that drain because their node is in standby
     */
    ForwardingState build(AgreedState agreed, MaglevSettings configuration, Set<String> dead, Set<String> standby) {
        Map<String, Filled> kept = new HashMap<>();
        Map<String, Pool> pools = new HashMap<>();
        for (PoolSettings plan : configuration.pools().values()) {
            pools.put(plan.name(), pool(plan, agreed, backend -> state(plan, backend, dead, standby), kept));
        }
        Inet4Address tunnel4 = configuration.tunnels4().get(nodeId);
        Inet6Address tunnel6 = configuration.tunnels6().get(nodeId);
        Pool balancers = balancers(agreed, configuration, tunnel4, kept);
        tables = kept;
        ForwardingSettings settings = new ForwardingSettings(
                configuration.hashKey(),
                tunnel4,
                tunnel6,
                configuration.guePort(),
                configuration.mtuBytes(),
                configuration.newFlowsPerSecond(),
                configuration.connections(),
                configuration.device(),
                configuration.interfaces(),
                configuration.persistent(),
                configuration.tracer());
        boolean isBalancer = configuration.isBalancer(nodeId);
        return new ForwardingState(
                agreed.epoch(),
                settings,
                isBalancer ? configuration.addresses() : List.of(),
                pools,
                balancers,
                ConfiguredProbes.checkedPorts(configuration));
    }

    private Pool pool(
            PoolSettings plan,
            AgreedState agreed,
            Function<BackendSettings, Backend.State> states,
            Map<String, Filled> kept) {
        List<Backend> backends = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<Integer> weights = new ArrayList<>();
        for (BackendSettings backend : plan.backends()) {
            Backend.State state = states.apply(backend);
            backends.add(
                    new Backend(backend.name(), backend.address(), backend.encapsulation(), state, backend.port()));
            names.add(backend.name());
            int step = agreed.steps().getOrDefault(SlowStart.name(plan, backend), StateAgreement.STEPS);
            weights.add(state == Backend.State.UP ? backend.weight() * step : 0);
        }
        LookupTable table = table(plan.name(), new Shares(plan.tableSize(), names, weights), kept);
        return new Pool(plan.name(), backends, table, plan.fallback());
    }

    private static Backend.State state(
            PoolSettings pool, BackendSettings backend, Set<String> dead, Set<String> standby) {
        if (backend.adminState() == AdminState.DISABLED || SlowStart.isDead(pool.check(), backend, dead)) {
            return Backend.State.DOWN;
        }
        return backend.adminState() == AdminState.DRAINING
                        || backend.weight() == 0
                        || standby.contains(backend.address().getHostAddress())
                ? Backend.State.DRAINING
                : Backend.State.UP;
    }

    private LookupTable table(String pool, Shares shares, Map<String, Filled> kept) {
        Filled before = tables.get(pool);
        Filled filled = before != null && before.shares().equals(shares) ? before : fill(shares, before);
        kept.put(pool, filled);
        return filled.table();
    }

    private static Filled fill(Shares shares, @Nullable Filled before) {
        long begin = System.nanoTime();
        int[] weights = shares.weights().stream().mapToInt(Integer::intValue).toArray();
        LookupTable table = MaglevTable.fill(shares.names(), weights, shares.size());
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begin);
        int[] counts = new int[shares.names().size()];
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * table.size());
        int changed = 0;
        for (int slot = 0; slot < table.size(); slot++) {
            int backend = table.backend(slot);
            counts[backend]++;
            bytes.putInt(backend);
            if (before != null && !slotHasBackend(before, slot, shares.names().get(backend))) {
                changed++;
            }
        }
        IntSummaryStatistics served =
                Arrays.stream(counts).filter(count -> count > 0).summaryStatistics();
        PoolReport report = new PoolReport(
                table.size(),
                served.getCount() == 0 ? 0 : served.getMin(),
                served.getCount() == 0 ? 0 : served.getMax(),
                changed,
                before == null ? 1 : before.report().rebuilds() + 1,
                micros,
                digest(bytes));
        return new Filled(shares, table, report);
    }

    private static boolean slotHasBackend(Filled before, int slot, String name) {
        LookupTable table = before.table();
        return slot < table.size()
                && before.shares().names().get(table.backend(slot)).equals(name);
    }

    private static String digest(ByteBuffer bytes) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes.flip());
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every JVM must support SHA-256.", e);
        }
    }

    /** Returns a summary of each table of the last state, by pool name. */
    Map<String, PoolReport> reports() {
        Map<String, PoolReport> reports = new TreeMap<>();
        tables.forEach((pool, filled) -> {
            if (!pool.startsWith(" ")) {
                reports.put(pool, filled.report());
            }
        });
        return reports;
    }

    /** Returns the pool of all balancers, to which IP fragments are redirected. It is empty if there is only one. */
    private Pool balancers(
            AgreedState agreed, MaglevSettings configuration, @Nullable Inet4Address own4, Map<String, Filled> kept) {
        List<Backend> backends = new ArrayList<>();
        for (int node : agreed.nodes()) {
            InetAddress address = own4 == null
                    ? configuration.tunnels6().get(node)
                    : configuration.tunnels4().get(node);
            if (address != null) {
                backends.add(new Backend(Integer.toUnsignedString(node), address, Encapsulation.GRE, Backend.State.UP));
            }
        }
        if (backends.size() < 2) {
            return new Pool(BALANCERS, List.of(), LookupTable.EMPTY);
        }
        backends.sort(Comparator.comparing(Backend::name));
        List<Integer> weights = Collections.nCopies(backends.size(), 1);
        List<String> names = backends.stream().map(Backend::name).toList();
        // The table's name starts with a space, so that it cannot equal the name of a configured pool.
        return new Pool(
                BALANCERS,
                backends,
                table(" " + BALANCERS, new Shares(MaglevTable.DEFAULT_SIZE, names, weights), kept));
    }
}
