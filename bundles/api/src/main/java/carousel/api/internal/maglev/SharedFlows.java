package carousel.api.internal.maglev;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The tables of a data plane that a {@link FlowKeeper} also reads and writes, so that both send a flow to the same
 * backend. The keeper calls the methods one at a time while it forwards packets. They must not block or allocate.
 */
@ConsumerType
public interface SharedFlows {
    /** Returns the backends of flows. A key is a {@link ConnectionHash#ofFlow}. */
    Table connections();

    /** Returns the backends of clients with {@link Affinity}. A key is a {@link ConnectionHash#ofClient}. */
    Table affinities();

    /** Returns the path MTU of a backend in bytes, or 0 if none is known. */
    int pathMtuBytes(BackendId backend);

    /** Records a backend's path MTU for the given time. Does nothing if the backend is unknown. */
    void setPathMtu(BackendId backend, int bytes, int lifetimeSeconds);

    /** The state of a flow, which determines how long its entry lasts without packets. */
    enum Phase {
        /** A TCP connection that has sent only its SYN. */
        SYN(60),
        /** An established TCP connection. */
        OPEN(900),
        /** A TCP connection that has sent a FIN or RST. */
        CLOSING(10),
        /** A flow of another protocol. Affinity entries also have this phase, but their own lifetime. */
        DATAGRAM(60);

        private final int lifetimeSeconds;

        Phase(int lifetimeSeconds) {
            this.lifetimeSeconds = lifetimeSeconds;
        }

        /** Returns how long an idle flow is remembered. */
        public int lifetimeSeconds() {
            return lifetimeSeconds;
        }
    }

    /** A table entry. It is mutable, so that a lookup allocates nothing. */
    final class Entry {
        /** The key. A table may store only some bits; see {@link ConnectionHash}. */
        public long key;

        /** The backend, or null before the first lookup. */
        public @Nullable BackendId backend;

        /** The state of the flow. */
        public Phase phase = Phase.DATAGRAM;

        /** The time until the entry expires. */
        public int remainingSeconds;

        /** Creates an empty entry. */
        public Entry() {}
    }

    /** Maps keys to backends. */
    @ConsumerType
    interface Table {
        /** Fills in the entry for a key. Returns false if there is none, or if it has expired. */
        boolean find(long key, Entry result);

        /** Inserts or replaces an entry. Returns false if the table is full or does not know the backend. */
        boolean put(long key, BackendId backend, Phase phase, int remainingSeconds);

        /** Passes all entries that have not expired to the action, which must not keep them. */
        void forEach(Consumer<Entry> action);
    }
}
