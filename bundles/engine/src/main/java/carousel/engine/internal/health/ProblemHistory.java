package carousel.engine.internal.health;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.internal.diagnosis.ProblemChange;
import carousel.api.internal.diagnosis.ProblemChange.State;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Converts samples of the problem list to changes. A problem or a higher severity is reported once it has lasted for
 * {@link #SETTLE_NANOS}. Its end must last as long, and twice as long after each recent return, so that a flapping
 * problem stays open instead of causing many events. Not thread-safe.
 */
final class ProblemHistory {
    static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Limits the wait for the end of a flapping problem to 640 s. */
    private static final int MAX_DOUBLINGS = 7;

    /** A problem that has not changed for this long no longer counts as flapping. */
    private static final long CALM_NANOS = TimeUnit.MINUTES.toNanos(15);

    /** The identity of a problem. It omits the message, whose details change while the problem lasts. */
    private record Key(String kind, String subject, List<Integer> nodeIds) {}

    private final Map<Key, Entry> entries = new LinkedHashMap<>();

    /** Takes a sample, and returns the changes that have now lasted long enough. */
    List<ProblemChange> update(List<Problem> problems, long nowNanos) {
        Map<Key, Problem> current = new LinkedHashMap<>();
        for (Problem problem : problems) {
            current.merge(
                    new Key(problem.kind(), problem.subject(), problem.nodeIds()),
                    problem,
                    (first, second) -> isAtLeast(first, second.severity()) ? first : second);
        }
        current.keySet().forEach(key -> entries.computeIfAbsent(key, _ -> new Entry()));
        List<ProblemChange> changes = new ArrayList<>();
        entries.forEach((key, entry) -> entry.update(current.get(key), nowNanos, changes));
        entries.values().removeIf(entry -> entry.reported == null && entry.pendingSince.isEmpty() && entry.falls == 0);
        return changes;
    }

    /** Returns the problems that were reported and have not cleared. */
    List<Problem> reported() {
        return entries.values().stream()
                .map(entry -> entry.reported)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns whether a change waits to be confirmed by further samples. */
    boolean isSettling() {
        return entries.values().stream().anyMatch(entry -> !entry.pendingSince.isEmpty());
    }

    private static boolean isAtLeast(@Nullable Problem problem, Severity severity) {
        return problem != null && problem.severity().compareTo(severity) <= 0;
    }

    /** Times each severity separately, so that a problem that alternates between two is reported with the lower. */
    private static final class Entry {
        /** The severities that the problem has reached or exceeded for long enough, the most urgent first. */
        private final Set<Severity> reached = EnumSet.noneOf(Severity.class);

        /** Since when the samples have contradicted {@link #reached}. */
        private final Map<Severity, Long> pendingSince = new EnumMap<>(Severity.class);

        private @Nullable Problem reported;

        /** How often the problem has recently cleared or become less severe. */
        private int falls;

        private long unsettledNanos;

        void update(@Nullable Problem sample, long nowNanos, List<ProblemChange> changes) {
            if (nowNanos - unsettledNanos >= CALM_NANOS) {
                falls = 0;
            }
            for (Severity severity : Severity.values()) {
                settle(severity, isAtLeast(sample, severity), nowNanos);
            }
            Problem before = reported;
            Severity severity = reached.stream().findFirst().orElse(null);
            if (severity == (before == null ? null : before.severity())) {
                return;
            }
            Problem text = Objects.requireNonNull(sample == null ? before : sample);
            Problem after = severity == null
                    ? null
                    : new Problem(severity, text.kind(), text.subject(), text.nodeIds(), text.message(), text.advice());
            if (before != null && !isAtLeast(after, before.severity())) {
                falls = Math.min(falls + 1, MAX_DOUBLINGS);
            }
            changes.add(
                    after == null
                            ? new ProblemChange(State.CLEARED, Objects.requireNonNull(before))
                            : new ProblemChange(before == null ? State.DETECTED : State.CHANGED, after));
            reported = after;
        }

        private void settle(Severity severity, boolean isPresent, long nowNanos) {
            if (isPresent == reached.contains(severity)) {
                pendingSince.remove(severity);
                return;
            }
            unsettledNanos = nowNanos;
            long lastedNanos = nowNanos - pendingSince.computeIfAbsent(severity, _ -> nowNanos);
            if (lastedNanos >= (isPresent ? SETTLE_NANOS : SETTLE_NANOS << falls)) {
                pendingSince.remove(severity);
                if (isPresent) {
                    reached.add(severity);
                } else {
                    reached.remove(severity);
                }
            }
        }
    }
}
