package carousel.blocks.internal.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries that have a time to live, and the replicated clock that expires them. Immutable.
 *
 * <p>The clock moves only by a command, so all members expire an entry at the same position of the log. It never runs
 * faster than real time, but its value is out of date when a write is applied. A time to live therefore <i>starts</i>
 * only with the first advance whose sender has seen the write.
 */
public final class Expiries {
    /** No entry has a time to live. The clock exists only while one has. */
    public static final Expiries NONE = new Expiries(Tree.empty(), Tree.empty(), Tree.empty(), 0, 0, 0);

    /** Longer times are shortened to this, which is about 290 years, so that no sum overflows. */
    public static final long MAX_MILLIS = Long.MAX_VALUE / 1_000_000;

    /**
     * One advance starts and ends at most this many times, so that other writes get their turn. That is more than the
     * writes that can wait before the next advance, so the expiry keeps up with them.
     */
    static final int MAX_PER_ADVANCE = 5000;

    /**
     * The time to live of one entry.
     *
     * @param revision the revision of the write, or 0 once the time has started
     * @param millis the time to live, or once it has started, the value of the clock at which the entry expires
     */
    record Expiry(String table, String key, long revision, long millis) {
        private boolean hasStarted() {
            return revision == 0;
        }

        private String id() {
            return SharedState.entryId(table, key);
        }

        private String position() {
            return Tree.sortKey(hasStarted() ? millis : revision) + id();
        }
    }

    private final Tree<Expiry> byId;

    /** The times that have not started, in the order of their writes. */
    private final Tree<Expiry> unstarted;

    /** The times that have started, in the order of their ends. */
    private final Tree<Expiry> started;

    private final long clockMillis;
    private final long clockRevision;
    private final long lastWriteRevision;

    private Expiries(
            Tree<Expiry> byId,
            Tree<Expiry> unstarted,
            Tree<Expiry> started,
            long clockMillis,
            long clockRevision,
            long lastWriteRevision) {
        this.byId = byId;
        this.unstarted = unstarted;
        this.started = started;
        this.clockMillis = clockMillis;
        this.clockRevision = clockRevision;
        this.lastWriteRevision = lastWriteRevision;
    }

    public boolean isEmpty() {
        return byId.size() == 0;
    }

    long clockMillis() {
        return clockMillis;
    }

    /** Returns the revision of the command that set the clock. It identifies the value that an advance builds on. */
    long clockRevision() {
        return clockRevision;
    }

    /** Returns a revision that covers all times that have not started, and no later write. Members may differ in it. */
    long lastWriteRevision() {
        return lastWriteRevision;
    }

    boolean hasUnstarted() {
        return unstarted.size() > 0;
    }

    /** Returns whether the last advance has left work that is due. */
    boolean hasBacklog() {
        return nextEndMillis() <= clockMillis || unstarted.size() >= MAX_PER_ADVANCE;
    }

    /** Returns the value of the clock at which the next entry expires, or the highest number if no time has started. */
    long nextEndMillis() {
        Map.Entry<String, Expiry> next = started.first();
        return next == null ? Long.MAX_VALUE : next.getValue().millis();
    }

    Iterable<Map.Entry<String, Expiry>> entries() {
        return byId.entries();
    }

    @Nullable
    Expiry get(String table, String key) {
        return isEmpty() ? null : byId.get(SharedState.entryId(table, key));
    }

    /** Returns at least the time that an entry still has, or 0 if it has no time to live. */
    public long remainingMillis(String table, String key) {
        Expiry expiry = get(table, key);
        if (expiry == null) {
            return 0;
        }
        return expiry.hasStarted() ? Math.max(1, expiry.millis() - clockMillis) : expiry.millis();
    }

    /** Adds the time of an entry that has none. The first one creates the clock. */
    Expiries with(Expiry expiry) {
        return new Expiries(
                byId.with(expiry.id(), expiry),
                expiry.hasStarted() ? unstarted : unstarted.with(expiry.position(), expiry),
                expiry.hasStarted() ? started.with(expiry.position(), expiry) : started,
                clockMillis,
                clockRevision == 0 ? expiry.revision() : clockRevision,
                Math.max(lastWriteRevision, expiry.revision()));
    }

    /** Removes a time that is present. */
    Expiries without(Expiry expiry) {
        if (byId.size() == 1) {
            return NONE;
        }
        return new Expiries(
                byId.with(expiry.id(), null),
                expiry.hasStarted() ? unstarted : unstarted.with(expiry.position(), null),
                expiry.hasStarted() ? started.with(expiry.position(), null) : started,
                clockMillis,
                clockRevision,
                lastWriteRevision);
    }

    Expiries withClock(long millis, long revision) {
        return new Expiries(byId, unstarted, started, millis, revision, lastWriteRevision);
    }

    /** Starts the times of the writes up to a revision, at the present value of the clock. */
    Expiries withStarted(long seenRevision, int limit) {
        Tree<Expiry> all = byId;
        Tree<Expiry> waiting = unstarted;
        Tree<Expiry> running = started;
        for (Map.Entry<String, Expiry> entry : unstarted.entries()) {
            Expiry written = entry.getValue();
            if (written.revision() > seenRevision || unstarted.size() - waiting.size() >= limit) {
                break;
            }
            Expiry begun = new Expiry(written.table(), written.key(), 0, clockMillis + written.millis());
            all = all.with(begun.id(), begun);
            waiting = waiting.with(entry.getKey(), null);
            running = running.with(begun.position(), begun);
        }
        return new Expiries(all, waiting, running, clockMillis, clockRevision, lastWriteRevision);
    }

    /** Returns the first of the times that the clock has reached. */
    List<Expiry> ended(int limit) {
        List<Expiry> ended = new ArrayList<>();
        for (Map.Entry<String, Expiry> entry : started.entries()) {
            if (entry.getValue().millis() > clockMillis || ended.size() >= limit) {
                break;
            }
            ended.add(entry.getValue());
        }
        return ended;
    }
}
