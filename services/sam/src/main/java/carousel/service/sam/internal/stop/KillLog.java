package carousel.service.sam.internal.stop;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the kills of applications, and keeps the latest ones in this node's problems for an hour. They do not belong to
 * an application's state, because the application may have moved or been removed. Use only on the supervisor's event
 * loop, unless a method states otherwise.
 *
 * <p>A kill in a planned stop is a warning, because nothing else shows that the stop went wrong. A kill after a fault
 * is intended, and is only a note. Both are stored, so that a kill appears after the next start too.
 */
public final class KillLog {
    /** The kind of the problem of a kill. */
    public static final String KILLED = "application_killed";

    /** The kind of the note that exists while a planned stop may still end with a kill. */
    public static final String STOPPING = "application_stopping";

    public static final long SHOWN_MILLIS = 3_600_000;

    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final EventLoop loop;
    private final InstantSource clock;
    private final Consumer<List<Problem>> store;
    private final Map<Problem, LoopTimer> expiries = new LinkedHashMap<>();
    private List<Problem> stored;
    private volatile List<Problem> problems = List.of();

    /**
     * Creates a log.
     *
     * @param earlier the kills that were last passed to {@code store}. Their hour begins again
     */
    public KillLog(EventLoop loop, InstantSource clock, List<Problem> earlier, Consumer<List<Problem>> store) {
        this.loop = loop;
        this.clock = clock;
        this.store = store;
        stored = earlier;
        earlier.forEach(this::show);
    }

    /** Records a kill. {@code predicate} is the rest of a sentence that begins with the application's name. */
    void add(String name, Severity severity, String predicate, String advice) {
        LOG.warn("Application {} {}. {}", name, predicate, advice);
        remove(problem -> problem.subject().equals(name) && problem.severity() == severity);
        show(new Problem(
                severity,
                KILLED,
                name,
                "At " + clock.instant().truncatedTo(ChronoUnit.SECONDS) + ", application " + name + " " + predicate
                        + ".",
                severity == Severity.NOTE
                        ? advice
                        : advice + " This warning ends after an hour, or with \"carousel sam start " + name
                                + "\" there."));
    }

    /** Records that an application was running when the node's previous process ended. */
    public void addInterrupted(String name) {
        add(
                name,
                Severity.NOTE,
                "was found to have been killed, because its node or its host had ended without stopping it",
                StopRecord.MAY_HAVE_LOST_DATA + "The node's log or the host's journal has the cause.");
    }

    /** Ends the problems of an application, because an administrator has dealt with them. */
    public void clear(String name) {
        remove(problem -> problem.subject().equals(name));
    }

    /** Returns the recent kills. Thread-safe. */
    public List<Problem> problems() {
        return problems;
    }

    private void show(Problem problem) {
        LoopTimer expiry = loop.newTimer(() -> remove(problem::equals));
        expiry.start(TimeUnit.MILLISECONDS.toNanos(SHOWN_MILLIS));
        expiries.put(problem, expiry);
        changed();
    }

    private void remove(Predicate<Problem> isOver) {
        for (Problem problem : problems) {
            LoopTimer expiry = isOver.test(problem) ? expiries.remove(problem) : null;
            if (expiry != null) {
                expiry.cancel();
            }
        }
        changed();
    }

    private void changed() {
        problems = List.copyOf(expiries.keySet());
        loop.tryExecute(this::storeKills);
    }

    private void storeKills() {
        if (!problems.equals(stored)) {
            stored = problems;
            store.accept(stored);
        }
    }
}
