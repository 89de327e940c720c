package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.FloatingSettings.TrackedCheck;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.OwnerRequirements.Verdict;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Predicts whether the checks of a singleton's addresses would pass on a spare, which is a node that does not run the
 * singleton. A check of the singleton itself fails on every healthy spare, so a failure counts only for some checks:
 *
 * <ul>
 *   <li>A network check of another host always counts.
 *   <li>A check of one of the singleton's floating addresses never counts, because it tests the owner.
 *   <li>A command, or a check of this host, counts once it has passed here while the singleton was running on another
 *       node. That shows that it does not need the singleton.
 *   <li>A check with a weight never counts, because it disqualifies no owner.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class SpareChecks {
    /** How long a check may still pass after the singleton has stopped, as one that reads a heartbeat file does. */
    private static final long AFTEREFFECT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final String REMEDY =
            " If the check can pass only where the singleton runs, make it the singleton's health check instead.";

    /** The evidence that a command or a local check does not need the singleton. */
    private static final class Independence {
        private final long aftereffectNanos;

        /** When the singleton may last have run on this node. */
        private long lastRunNanos;

        private boolean hasSeenRun;
        private boolean hasPassedEarly;
        private boolean isProven;

        Independence(Check check, long nowNanos) {
            // The verdict of a check changes only after several results.
            long resultMillis = (long) check.intervalMillis() + check.timeoutMillis();
            aftereffectNanos = AFTEREFFECT_NANOS
                    + TimeUnit.MILLISECONDS.toNanos(resultMillis * Math.max(check.rise(), check.fall()));
            lastRunNanos = nowNanos;
        }

        void singletonRuns(long nowNanos) {
            lastRunNanos = nowNanos;
            hasSeenRun = true;
        }

        /**
         * Records a result on a spare, and returns whether the check counts. A pass soon after the node's start probably
         * is no aftereffect. It counts only until an aftereffect would have ended, so a wrong guess does not last.
         */
        boolean counts(boolean passes, long nowNanos) {
            boolean isEarly = nowNanos - lastRunNanos < aftereffectNanos;
            isProven |= passes && !isEarly;
            hasPassedEarly = isEarly && (hasPassedEarly || (passes && !hasSeenRun));
            return isProven || hasPassedEarly;
        }
    }

    /** A change of the check or of the application discards what is known. */
    private record Subject(String application, TrackedCheck check) {}

    private final OwnerRequirements requirements;
    private final LongSupplier nanoTime;
    private final Map<Subject, Independence> independence = new HashMap<>();

    SpareChecks(OwnerRequirements requirements, LongSupplier nanoTime) {
        this.requirements = requirements;
        this.nanoTime = nanoTime;
    }

    /** Forgets the checks of all other sections. */
    void retain(List<FloatingSettings> sections) {
        if (!independence.isEmpty()) {
            independence
                    .keySet()
                    .retainAll(sections.stream()
                            .flatMap(floating ->
                                    floating.checks().stream().map(check -> new Subject(floating.application(), check)))
                            .collect(Collectors.toSet()));
        }
    }

    /**
     * Returns the result of the checks that count, which is ready unless this node is a spare. Call it in each pass.
     *
     * @param sections all floating sections
     * @param isOwnAddress accepts the addresses of this host
     */
    Status evaluate(
            FloatingSettings floating,
            Abstention abstention,
            List<FloatingSettings> sections,
            Map<String, HealthFinding> findings,
            Predicate<InetAddress> isOwnAddress) {
        String application = floating.application();
        if (!requirements.isSingleton(application) || abstention == Abstention.MAINTENANCE) {
            return Status.READY;
        }
        long nowNanos = nanoTime.getAsLong();
        List<TrackedCheck> counted = new ArrayList<>();
        for (TrackedCheck check : floating.checks()) {
            if (!check.isRequired() || testsOwner(check, application, sections)) {
                continue;
            }
            Independence known = independence.computeIfAbsent(
                    new Subject(application, check),
                    first -> new Independence(check.probe().check(), nowNanos));
            if (abstention == Abstention.NONE) {
                known.singletonRuns(nowNanos);
            } else if (testsOtherHost(check, isOwnAddress)
                    || known.counts(passesWithoutSingleton(check, application, findings), nowNanos)) {
                counted.add(check);
            }
        }
        Verdict verdict = OwnerRequirements.ofChecks(counted, Status.READY, findings);
        Status status = verdict.status();
        if (verdict.isUnchecked() && status.level() != Level.BLOCKED) {
            return Status.blocked(String.join(" ", verdict.warnings()));
        }
        return status.level() == Level.BLOCKED ? Status.blocked(status.reason() + REMEDY) : status;
    }

    private static boolean isCommand(TrackedCheck check) {
        return check.probe().check().type() == Check.Type.COMMAND;
    }

    private static boolean testsOwner(TrackedCheck check, String application, List<FloatingSettings> sections) {
        return sections.stream()
                .anyMatch(section -> section.application().equals(application)
                        && section.ipAddresses().contains(check.probe().address()));
    }

    private static boolean testsOtherHost(TrackedCheck check, Predicate<InetAddress> isOwnAddress) {
        InetAddress target = check.probe().address();
        return !isCommand(check)
                && !target.isLoopbackAddress()
                && !target.isAnyLocalAddress()
                && !isOwnAddress.test(target);
    }

    /** Returns whether a check has the result that an owner needs, although the singleton is running on another node. */
    private boolean passesWithoutSingleton(
            TrackedCheck check, String application, Map<String, HealthFinding> findings) {
        HealthFinding finding = findings.get(check.probe().name());
        return finding != null
                && finding.isRun()
                && finding.isAlive() != check.isReversed()
                && requirements.runsElsewhere(application);
    }
}
