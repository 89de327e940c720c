package carousel.service.maglev.internal.balancer.firewall;

import carousel.api.internal.maglev.ForwardingState;
import carousel.service.maglev.internal.balancer.firewall.WatchTable.Count;
import carousel.service.maglev.internal.balancer.firewall.WatchTable.Counts;
import carousel.service.maglev.internal.balancer.nat.Netfilter;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes the forward hook with a {@link WatchTable}, and sends probes through it. On a host without rules in that
 * hook, it changes nothing. Not thread-safe; its methods block.
 */
public final class ForwardWatch {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** Legacy iptables reports no changes, so the probes are repeated. More of them would trip "ufw limit". */
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_PROBLEMS = 3;
    private static final String CANNOT_WATCH = "The host has a firewall, and the node cannot find out whether it lets"
            + " forwarded packets pass. That needs CAP_NET_ADMIN and the program nft. Install nftables.";

    /**
     * The result of a check.
     *
     * @param addresses the virtual addresses with evidence other than {@link Evidence#NONE}
     * @param problems messages with the cause and the remedy
     */
    public record Findings(Map<InetAddress, Evidence> addresses, List<String> problems) {
        public static final Findings NONE = new Findings(Map.of(), List.of());
    }

    private final Consumer<ByteBuffer> device;
    private final Predicate<InetAddress> isLocal;
    private final LongSupplier nanoTime;
    private final Map<String, PassageRecord> records = new HashMap<>();

    /** The matches of the passages whose invalid probes were dropped. */
    private final Set<String> dropsInvalid = new HashSet<>();

    private @Nullable ForwardingState state;
    private List<Passage> passages = List.of();
    private @Nullable WatchTable table;
    private String listing = "";
    private List<Counts> counts = List.of();
    private int generation;
    private long probedNanos;
    private boolean hasFirewall;
    private boolean hasFailed;

    /**
     * Creates a watch that does nothing before its first check.
     *
     * @param device passes a packet to the kernel as if the TUN device had received it
     * @param isLocal tells whether a backend of the TUN plane is on this host
     */
    public ForwardWatch(Consumer<ByteBuffer> device, Predicate<InetAddress> isLocal, LongSupplier nanoTime) {
        this.device = device;
        this.isLocal = isLocal;
        this.nanoTime = nanoTime;
    }

    /** Updates the evidence. Call it about once a second, after the data planes have got the state. */
    public Findings check(ForwardingState now) {
        if (now.addresses().isEmpty()) {
            stop();
            return Findings.NONE;
        }
        long nowNanos = nanoTime.getAsLong();
        int currentGeneration = generation();
        boolean hasChanged = currentGeneration != generation;
        generation = currentGeneration;
        try {
            if (hasChanged || !now.equals(state) || nowNanos - probedNanos >= PROBE_INTERVAL_NANOS) {
                state = now;
                probedNanos = nowNanos;
                hasFailed = false;
                refresh(now, hasChanged);
            }
            if (hasChanged) { // only now, because refresh has counted the packets from before the change
                records.values().forEach(PassageRecord::firewallChanged);
            }
            WatchTable current = table;
            if (current != null && !hasFailed) {
                countClients(current, nowNanos);
            }
        } catch (IOException e) {
            LOG.debug("Cannot watch the forward hook", e);
            hasFailed = true;
        }
        if (!hasFirewall) {
            return Findings.NONE;
        }
        return hasFailed ? new Findings(Map.of(), List.of(CANNOT_WATCH)) : findings(nowNanos);
    }

    private static int generation() {
        try {
            return Netfilter.generation();
        } catch (IOException withoutNftables) {
            return 0;
        }
    }

    private static boolean findFirewall() {
        for (String tables : List.of("/proc/net/ip_tables_names", "/proc/net/ip6_tables_names")) {
            try {
                if (Files.readAllLines(Path.of(tables)).contains("filter")) {
                    return true;
                }
            } catch (IOException withoutLegacyIptables) {
                // The file exists only while the kernel module is loaded.
            }
        }
        try {
            return Netfilter.forwardingTables().stream().anyMatch(name -> !name.endsWith(WatchTable.SUFFIX));
        } catch (IOException withoutNftables) {
            return false;
        }
    }

    /** Brings the table in line with the state, and sends the probes. */
    private void refresh(ForwardingState now, boolean hasFirewallChanged) throws IOException {
        hasFirewall = findFirewall();
        passages = hasFirewall ? Passages.of(now, isLocal) : List.of();
        List<String> matches = passages.stream().map(Passage::match).toList();
        records.keySet().retainAll(Set.copyOf(matches));
        WatchTable wanted = new WatchTable(now.settings().device(), matches);
        WatchTable before = table;
        // A firewall may have deleted the table, or loaded a saved copy of it.
        if (!wanted.equals(before)
                || (hasFirewallChanged && !wanted.list().equals(listing))
                || (hasFirewall && wanted.read().isEmpty())) {
            table = null;
            if (before != null && !before.name().equals(wanted.name())) {
                before.delete();
            }
            if (hasFirewall) {
                wanted.write();
            } else {
                wanted.delete(); // A killed node may have left it behind.
            }
            generation = generation(); // This change is not one of the firewall.
            listing = wanted.list();
            table = wanted;
            counts = wanted.read();
        }
        if (hasFirewall) {
            countClients(wanted, probedNanos); // A probe's new result must outweigh the packets that came before it.
            probe(
                    wanted,
                    Passage::probes,
                    (passage, isDropped) -> recordOf(passage).probed(isDropped));
            dropsInvalid.clear();
            probe(wanted, Passage::invalidProbes, (passage, isDropped) -> {
                if (isDropped && !recordOf(passage).isProbeDropped()) {
                    dropsInvalid.add(passage.match());
                }
            });
        }
    }

    /** Sends probes, and reports those that have reached the hook. The kernel routes a packet while it is written. */
    private void probe(
            WatchTable watch, Function<Passage, List<ByteBuffer>> probes, BiConsumer<Passage, Boolean> isDropped)
            throws IOException {
        List<Counts> before = watch.read();
        passages.forEach(passage -> probes.apply(passage).forEach(device));
        List<Counts> after = watch.read();
        for (int i = 0; i < Math.min(before.size(), after.size()); i++) {
            Count sent = after.get(i).probes().minus(before.get(i).probes());
            if (sent.entered() > 0) {
                isDropped.accept(passages.get(i), sent.passed() == 0);
            }
        }
    }

    private void countClients(WatchTable watch, long nowNanos) throws IOException {
        List<Counts> before = counts;
        counts = passages.isEmpty() ? List.of() : watch.read();
        for (int i = 0; i < Math.min(before.size(), counts.size()); i++) {
            Count clients = counts.get(i).clients().minus(before.get(i).clients());
            recordOf(passages.get(i)).counted(clients.entered(), clients.passed(), nowNanos);
        }
    }

    private PassageRecord recordOf(Passage passage) {
        return records.computeIfAbsent(passage.match(), match -> new PassageRecord());
    }

    private Findings findings(long nowNanos) {
        Map<InetAddress, Evidence> addresses = new HashMap<>();
        Set<String> problems = new LinkedHashSet<>();
        for (Passage passage : passages) {
            Evidence evidence = recordOf(passage).evidence(nowNanos);
            if (evidence != Evidence.NONE) {
                problems.add(passage.problem());
            } else if (dropsInvalid.contains(passage.match())) {
                evidence = Evidence.DOUBTFUL;
                problems.add(passage.invalidProblem());
            } else {
                continue;
            }
            for (InetAddress address : passage.addresses()) {
                addresses.merge(address, evidence, (one, other) -> one.compareTo(other) > 0 ? one : other);
            }
        }
        return new Findings(addresses, problems.stream().limit(MAX_PROBLEMS).toList());
    }

    /** Deletes the table and forgets the evidence. */
    public void stop() {
        WatchTable current = table;
        table = null;
        state = null;
        records.clear();
        try {
            if (current != null && !current.matches().isEmpty()) {
                current.delete();
            }
        } catch (IOException e) {
            LOG.warn("Cannot delete an nftables table that only counts packets: {}", e.getMessage());
        }
    }
}
