package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.SharedFlows;
import carousel.api.internal.maglev.SharedFlows.Phase;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the backends of flows or clients. While another data plane shares its table, the entries are kept there, and
 * this plane's own table holds only those that the other cannot take. Not thread-safe.
 */
final class FlowDirectory {
    enum Lookup {
        MISSING,
        EXPIRED,
        FOUND
    }

    private final TargetRegistry targets;
    private final long keyBits;
    private final SharedFlows.Entry sharedEntry = new SharedFlows.Entry();
    private FlowTable own;
    private SharedFlows.@Nullable Table shared;

    /** The backend of the entry that {@link #find} has found; null if that backend has been removed. */
    @Nullable
    Target target;

    /** The phase of the entry that {@link #find} has found. */
    Phase phase = Phase.DATAGRAM;

    FlowDirectory(TargetRegistry targets, long keyBits) {
        this.targets = targets;
        this.keyBits = keyBits;
        own = new FlowTable(FlowTable.MIN_CAPACITY, keyBits);
    }

    FlowTable own() {
        return own;
    }

    void clear() {
        own = new FlowTable(FlowTable.MIN_CAPACITY, keyBits);
    }

    /** Changes the capacity of this plane's table. Returns the number of established entries that did not fit. */
    int resize(int capacity, int nowSeconds) {
        if (own.capacity() == capacity) {
            return 0;
        }
        FlowTable resized = new FlowTable(capacity, keyBits);
        int rejected = own.copyTo(resized, nowSeconds);
        own = resized;
        return rejected;
    }

    /** Looks up a key, and sets {@link #target} and {@link #phase} if it is found. */
    Lookup find(long key, int nowSeconds) {
        if (shared != null && shared.find(key, sharedEntry)) {
            target = targets.get(sharedEntry.backend);
            phase = sharedEntry.phase;
            return Lookup.FOUND;
        }
        int entry = own.find(key);
        if (entry == FlowTable.NONE) {
            return Lookup.MISSING;
        }
        target = targets.get(own.target(entry), own.generation(entry));
        phase = own.phase(entry);
        return own.isLive(entry, nowSeconds) ? Lookup.FOUND : Lookup.EXPIRED;
    }

    /** Inserts or replaces an entry. Returns false if there is no space for it. */
    boolean put(long key, Target backend, Phase next, int lifetimeSeconds, int nowSeconds) {
        if (shared == null || !shared.put(key, backend.backendId, next, lifetimeSeconds)) {
            return own.put(key, backend, next, lifetimeSeconds, nowSeconds);
        }
        int entry = own.find(key);
        if (entry != FlowTable.NONE) {
            own.remove(entry);
        }
        return true;
    }

    /**
     * Moves the entries to another plane's table. An entry that is already there wins, because that plane used it.
     *
     * @return the number of established entries that the other table did not take
     */
    int share(SharedFlows.Table table, int nowSeconds) {
        shared = table;
        int rejected = 0;
        for (int at = own.next(FlowTable.NONE, nowSeconds); at != FlowTable.NONE; at = own.next(at, nowSeconds)) {
            Target backend = targets.get(own.target(at), own.generation(at));
            long key = own.key(at);
            if (backend == null
                    || table.find(key, sharedEntry)
                    || table.put(key, backend.backendId, own.phase(at), own.remainingSeconds(at, nowSeconds))) {
                own.remove(at);
            } else if (FlowTable.isEstablished(own.phase(at))) {
                rejected++;
            }
        }
        own.recomputeOverflow(nowSeconds);
        return rejected;
    }

    /**
     * Copies the entries of the shared table into the own one, and stops using the shared table. Established entries
     * are copied first, so that those of a SYN flood cannot displace them.
     *
     * @return the number of established entries that did not fit
     */
    int release(int nowSeconds) {
        SharedFlows.Table table = shared;
        if (table == null) {
            return 0;
        }
        shared = null;
        int[] rejected = {0};
        table.forEach(entry -> {
            Target backend = FlowTable.isEstablished(entry.phase) ? targets.get(entry.backend) : null;
            if (backend != null
                    && !own.putWithOverflow(entry.key, backend, entry.phase, entry.remainingSeconds, nowSeconds)) {
                rejected[0]++;
            }
        });
        table.forEach(entry -> {
            Target backend = FlowTable.isEstablished(entry.phase) ? null : targets.get(entry.backend);
            if (backend != null) {
                own.put(entry.key, backend, entry.phase, entry.remainingSeconds, nowSeconds);
            }
        });
        return rejected[0];
    }

    /** Passes the established flows to draining backends in one part of the own table, and with part 0 the shared ones. */
    void forEachDraining(int part, int partEntries, int nowSeconds, Consumer<KnownFlow> action) {
        if (part == 0 && shared != null) {
            shared.forEach(entry ->
                    passIfDraining(entry.key, targets.get(entry.backend), entry.phase, entry.remainingSeconds, action));
        }
        own.forEach(
                part,
                partEntries,
                nowSeconds,
                at -> passIfDraining(
                        own.key(at),
                        targets.get(own.target(at), own.generation(at)),
                        own.phase(at),
                        own.remainingSeconds(at, nowSeconds),
                        action));
    }

    private static void passIfDraining(
            long key, @Nullable Target backend, Phase flowPhase, int remainingSeconds, Consumer<KnownFlow> action) {
        if (backend != null
                && backend.backend.state() == Backend.State.DRAINING
                && FlowTable.isEstablished(flowPhase)) {
            action.accept(new KnownFlow(key, backend.pool, backend.backend.name(), flowPhase, remainingSeconds));
        }
    }

    /** Adds another balancer's flow, unless it is known here. Returns false if there is no space for it. */
    boolean adopt(KnownFlow flow, Target backend, int nowSeconds) {
        return find(flow.key(), nowSeconds) == Lookup.FOUND
                || put(flow.key(), backend, flow.phase(), flow.remainingSeconds(), nowSeconds)
                || own.putWithOverflow(flow.key(), backend, flow.phase(), flow.remainingSeconds(), nowSeconds);
    }
}
