package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Memory;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A loaded XDP program and the forwarding state in its maps. */
final class KernelState implements AutoCloseable {
    /** The argument of {@link #attendUntil} that never expires. */
    static final long ALWAYS_ATTENDED = 0;

    /** An argument of {@link #attendUntil} that has already expired. */
    static final long UNATTENDED = 1;

    /** The size of {@code struct way}, a row of the BPF map of next hops. */
    static final int NEXT_HOP_BYTES = 56;

    private static final int COUNTERS_BYTES = 64;

    /** The minimum number of lookup table slots: enough for several pools with tables of the default size. */
    private static final int MIN_SLOTS = 1 << 19;

    /**
     * Lookup tables get this multiple of the slots they need, so that the old and new tables both fit during an update,
     * despite fragmentation.
     */
    private static final int SPARE_FACTOR = 3;

    private static final int MAX_SLOTS = 1 << 28;

    /** The minimum interval between two scans of the connection table that count the active flows. */
    private static final long COUNT_INTERVAL_NANOS = 10_000_000_000L;

    private final XdpProgram program;
    private final int buckets;
    private final LongSupplier nanoTime;
    private final BackendRows backends;
    private final SlotSpace slots;
    private final ConnectionTable connections;
    private final AffinityTable affinities;
    private final CounterRows counters;
    private final KernelFlows sharedFlows;
    private Map<Integer, String> addressNames = Map.of();
    private Map<Integer, BackendId> members = Map.of();
    private Runnable pendingCleanup = () -> {};
    private int[] flows = new int[0];
    private long flowsNanos;

    /** Loads the program with enough capacity for the state. See {@link XdpProgram} for the other parameters. */
    KernelState(
            ForwardingState state,
            int buckets,
            LongSupplier nanoTime,
            @Nullable Path pins,
            @Nullable KernelState before)
            throws IOException {
        this.buckets = buckets;
        this.nanoTime = nanoTime;
        int slotCount = slotsFor(state);
        program = new XdpProgram(buckets, slotCount, pins, before == null ? null : before.program);
        try {
            backends = new BackendRows(program.memory("backends", BackendRows.ROWS * BackendRows.ROW_BYTES));
            slots = new SlotSpace(program.memory("slots", (long) slotCount * Short.BYTES), slotCount);
            connections =
                    new ConnectionTable(program.memory("connections", (long) buckets * ConnectionTable.BUCKET_BYTES));
            affinities = new AffinityTable(
                    program.memory("affinities", (long) AffinityTable.buckets(buckets) * BucketTable.BUCKET_BYTES));
            sharedFlows = new KernelFlows(connections, affinities, backends, nanoTime);
            counters = new CounterRows(
                    program.memory("counter_owners", CounterRows.ROWS * Long.BYTES),
                    row -> program.clear("service_counters", row, COUNTERS_BYTES));
        } catch (SystemCallException e) {
            program.close();
            throw e;
        }
    }

    private static int slotsFor(ForwardingState state) throws IOException {
        long wanted =
                usedPools(state).stream().mapToLong(pool -> pool.table().size()).sum() * SPARE_FACTOR;
        if (wanted > MAX_SLOTS) {
            throw new IOException("The tables of all pools have " + wanted / SPARE_FACTOR
                    + " slots, but the XDP program supports at most " + MAX_SLOTS / SPARE_FACTOR
                    + ". Reduce maglev.table_size.");
        }
        return Math.max(MIN_SLOTS, Integer.highestOneBit((int) wanted) * 2);
    }

    private static List<Pool> usedPools(ForwardingState state) {
        Map<String, Pool> used = new LinkedHashMap<>();
        state.addresses().forEach(address -> used.put(address.pool(), state.poolOf(address)));
        return used.values().stream().filter(pool -> !pool.isTranslated()).toList();
    }

    XdpProgram program() {
        return program;
    }

    KernelFlows sharedFlows() {
        return sharedFlows;
    }

    /** Copies the flows of a program that has smaller tables and the same backend rows. */
    void growFrom(KernelState before) {
        connections.growFrom(before.connections);
        affinities.growFrom(before.affinities);
    }

    /** Tells the program which backends run on this host. */
    void setLocalBackends(Predicate<InetAddress> isLocal) {
        members.forEach((row, backend) -> backends.setLocal(row, isLocal.test(backend.address())));
    }

    /** Removes the path MTUs that have expired. The program does not check their age itself. */
    void expirePathMtus() {
        long now = nanoTime.getAsLong();
        members.keySet().forEach(row -> backends.pathMtuBytes(row, now));
    }

    /** Sets the time after which the program assumes that no plane takes the packets that it passes on. */
    void attendUntil(long nanos) throws SystemCallException {
        Memory value = new Memory(Long.BYTES);
        value.setLong(0, nanos);
        program.put("attended_until", 0, value);
    }

    /**
     * Installs a state. Entries that only the previous state used remain until {@link #releasePreviousState}.
     *
     * @return false if the tables do not fit; nothing has changed then
     */
    boolean install(ForwardingState state) throws IOException {
        try {
            return tryInstall(state);
        } catch (PlaneFullException e) {
            sweep();
            backends.releaseUnusedRows();
            return tryInstall(state);
        }
    }

    private boolean tryInstall(ForwardingState state) throws IOException {
        ForwardingSettings settings = state.settings();
        BackendRows.Change rows = backends.new Change();
        SlotSpace.Change tables = slots.new Change();
        Map<String, Integer> firstSlots = new HashMap<>();
        Map<Integer, BackendId> nextMembers = new HashMap<>();
        for (Pool pool : usedPools(state)) {
            List<Integer> poolRows = rows.of(pool, settings);
            int first = tables.place(pool.name(), pool.table(), poolRows);
            if (first == SlotSpace.NO_SPACE) {
                return false;
            }
            firstSlots.put(pool.name(), first);
            for (int i = 0; i < poolRows.size(); i++) {
                Backend backend = pool.backends().get(i);
                nextMembers.put(poolRows.get(i), BackendId.of(pool.name(), backend));
            }
        }
        Map<String, Integer> counterRows =
                counters.of(state.addresses().stream().map(VirtualAddress::name).collect(Collectors.toSet()));
        for (int row : nextMembers.keySet()) {
            if (!backends.isUsed(row)) {
                program.clear("ways", row, NEXT_HOP_BYTES);
                program.put("last_ways", row, Structs.zeroed(NEXT_HOP_BYTES));
            }
        }
        int epoch = XdpProgram.prepareEpoch(memory -> {
            EpochImage image = new EpochImage(memory, settings, buckets, nanoTime.getAsLong());
            image.interfaces(NetworkPort.find(settings.interfaces(), problem -> {}));
            for (VirtualAddress address : state.addresses()) {
                image.service(
                        address,
                        counterRows.getOrDefault(address.name(), 0),
                        firstSlots.getOrDefault(address.pool(), 0),
                        state.poolOf(address));
            }
            for (VirtualAddress address : state.addresses()) {
                image.mark(address);
            }
        });
        rows.applyBeforeSwitch();
        sharedFlows.setBackends(nextMembers);
        program.exchangeEpoch(epoch);
        pendingCleanup = () -> {
            rows.applyAfterSwitch();
            tables.commit();
        };
        addressNames =
                counterRows.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
        members = nextMembers;
        return true;
    }

    /** Removes the previous state's entries. Call when no packet uses that state any more. */
    void releasePreviousState() {
        pendingCleanup.run();
        pendingCleanup = () -> {};
    }

    /** Returns the names of the virtual addresses by counter row. */
    Map<Integer, String> addressNames() {
        return addressNames;
    }

    Map<Integer, BackendId> members() {
        return members;
    }

    /** Returns the counters of a virtual address, in the order of {@code struct service_counters}. */
    long[] addressCounters(int row) throws IOException {
        return program.sums("service_counters", row, COUNTERS_BYTES, COUNTERS_BYTES / Long.BYTES);
    }

    /** Returns the packets, bytes and new flows of a backend. */
    long[] memberCounters(int row) throws IOException {
        return program.sums("ways", row, NEXT_HOP_BYTES, 3);
    }

    /** Returns the number of a backend's active flows. The count may be up to ten seconds old. */
    long memberFlows(int row) {
        long now = nanoTime.getAsLong();
        if (flows.length == 0 || now - flowsNanos >= COUNT_INTERVAL_NANOS) {
            flows = connections.count(now);
            flowsNanos = now;
        }
        return flows[row];
    }

    /**
     * Removes the connections that have expired or whose backend is no longer in use. Returns the number that remain.
     */
    int sweep() {
        affinities.sweep(backends::isUsed, nanoTime.getAsLong());
        return connections.sweep(backends::isUsed, nanoTime.getAsLong());
    }

    /** Releases the maps. An attached program continues to use them. */
    @Override
    public void close() {
        program.close();
    }
}
