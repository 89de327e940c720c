package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.SharedFlows;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Gives the user-space data plane access to the XDP program's flows and path MTUs. */
final class KernelFlows implements SharedFlows {
    /** The backends of the installed state, by row and by id. */
    private record Directory(List<@Nullable BackendId> ids, Map<BackendId, Integer> rows) {
        static Directory empty() {
            return new Directory(Arrays.asList(new BackendId[BackendRows.ROWS]), new HashMap<>());
        }
    }

    private final BackendRows backends;
    private final LongSupplier nanoTime;
    private final Table connections;
    private final Table affinities;
    private volatile Directory directory = Directory.empty();

    KernelFlows(BucketTable connections, BucketTable affinities, BackendRows backends, LongSupplier nanoTime) {
        this.connections = new View(connections);
        this.affinities = new View(affinities);
        this.backends = backends;
        this.nanoTime = nanoTime;
    }

    /** Sets the backends, by their rows in the BPF map. */
    void setBackends(Map<Integer, BackendId> members) {
        Directory next = Directory.empty();
        members.forEach((row, id) -> {
            next.ids().set(row, id);
            next.rows().put(id, row);
        });
        directory = next;
    }

    @Override
    public Table connections() {
        return connections;
    }

    @Override
    public Table affinities() {
        return affinities;
    }

    @Override
    public int pathMtuBytes(BackendId backend) {
        Integer row = directory.rows().get(backend);
        return row == null ? 0 : backends.pathMtuBytes(row, nanoTime.getAsLong());
    }

    @Override
    public void setPathMtu(BackendId backend, int bytes, int lifetimeSeconds) {
        Integer row = directory.rows().get(backend);
        if (row != null) {
            backends.setPathMtu(row, bytes, nanoTime.getAsLong() + lifetimeSeconds * BucketTable.NANOS_PER_SECOND);
        }
    }

    private final class View implements Table {
        private final BucketTable table;

        View(BucketTable table) {
            this.table = table;
        }

        @Override
        public boolean find(long key, Entry result) {
            long now = nanoTime.getAsLong();
            long entry = table.find(key, now);
            return entry != 0 && decode(key, entry, now, result);
        }

        private boolean decode(long key, long entry, long now, Entry result) {
            result.key = key;
            result.backend = directory.ids().get(BucketTable.row(entry));
            result.phase = table.phase(entry);
            result.remainingSeconds = table.remainingSeconds(entry, now);
            return result.backend != null;
        }

        @Override
        public boolean put(long key, BackendId backend, Phase phase, int remainingSeconds) {
            Integer row = directory.rows().get(backend);
            if (row == null) {
                table.remove(key); // an older entry would hide the one that the caller now keeps itself
                return false;
            }
            return table.put(key, row, phase, remainingSeconds, nanoTime.getAsLong());
        }

        @Override
        public void forEach(Consumer<Entry> action) {
            long now = nanoTime.getAsLong();
            Entry result = new Entry();
            table.forEach(now, (key, entry) -> {
                if (decode(key, entry, now, result)) {
                    action.accept(result);
                }
            });
        }
    }
}
