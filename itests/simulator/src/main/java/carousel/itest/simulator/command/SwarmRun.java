package carousel.itest.simulator.command;

import carousel.itest.simulator.release.MissedRun;
import carousel.itest.simulator.release.ReleaseCriterion;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs many seeds on several threads, and prints a line for each failing seed as soon as it has ended. */
final class SwarmRun {
    /** Violations beyond this number are listed, but not reported in full. */
    private static final int MAX_REPORTED = 10;

    private static final Pattern PROPERTY = Pattern.compile("\\b[A-Z]-\\d+\\b");
    private static final long PROGRESS_NANOS = 500_000_000;

    private final LongFunction<Outcome> runner;
    private final PrintWriter progress;
    private final boolean interactive;
    private final boolean allowsRareMisses;
    private final long first;
    private final int seeds;
    private final AtomicLong next;
    private final List<Outcome> violations = new ArrayList<>();
    private final SortedMap<String, SortedSet<Long>> failedSeeds = new TreeMap<>();
    private double simulatedSeconds;
    private long viewChanges;
    private int done;
    private int missedSeeds;
    private long progressNanos = System.nanoTime();

    SwarmRun(
            LongFunction<Outcome> runner,
            long first,
            int seeds,
            boolean allowsRareMisses,
            PrintWriter progress,
            boolean interactive) {
        this.allowsRareMisses = allowsRareMisses;
        this.interactive = interactive;
        this.runner = runner;
        this.first = first;
        this.seeds = seeds;
        this.progress = progress;
        next = new AtomicLong(first);
    }

    /** Runs them all and returns the first violations, by seed. */
    List<Outcome> run(int threads) throws InterruptedException {
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Thread worker = new Thread(this::work, "simulation-" + i);
            worker.start();
            workers.add(worker);
        }
        for (Thread worker : workers) {
            worker.join();
        }
        if (interactive) {
            progress.print("\r\033[K");
            progress.flush();
        }
        if (done < seeds) {
            throw new IllegalStateException(
                    "Only " + done + " of " + seeds + " seeds finished, because a simulation thread failed.");
        }
        violations.sort((a, b) -> Long.compare(a.seed(), b.seed()));
        return violations;
    }

    /** Prints the failing seeds by property, and the totals. Returns whether the swarm has passed. */
    boolean printSummary(PrintWriter out, double wallSeconds) {
        failedSeeds.forEach((property, failed) -> out.println(
                property + ": " + failed.stream().map(String::valueOf).collect(Collectors.joining(" "))));
        int failures = failedSeeds.values().stream().mapToInt(Set::size).sum();
        long allowed = ReleaseCriterion.allowedMisses(seeds);
        List<String> results = new ArrayList<>();
        if (failures > 0) {
            results.add(failures + " seeds VIOLATE a property");
        }
        if (missedSeeds > 0) {
            results.add(missedSeeds + " seeds have a miss, " + (missedSeeds > allowed ? "but ONLY " : "and ") + allowed
                    + " are allowed");
        }
        out.printf(
                Locale.ROOT,
                "%,d seeds from %d, %,.0f s simulated in %.1f s (%.0f simulated seconds per second), %,d membership changes: %s%n",
                seeds,
                first,
                simulatedSeconds,
                wallSeconds,
                simulatedSeconds / wallSeconds,
                viewChanges,
                results.isEmpty() ? "every property held" : String.join("; ", results));
        out.flush();
        return failures == 0 && missedSeeds <= allowed;
    }

    private void work() {
        for (long seed = next.getAndIncrement(); seed < first + seeds; seed = next.getAndIncrement()) {
            Outcome outcome = runner.apply(seed);
            note(outcome, outcome.compareMisses().orElse(null));
        }
    }

    private synchronized void note(Outcome outcome, @Nullable MissedRun missed) {
        done++;
        simulatedSeconds += outcome.simulatedSeconds();
        viewChanges += outcome.experiment().simulation().checker.viewChanges();
        if (allowsRareMisses && missed != null && missed.objection().isEmpty()) {
            missedSeeds++;
            printLine("miss in seed " + outcome.seed() + ": " + missed.summary());
        } else if (outcome.violation() != null) {
            failed(outcome, missed == null ? outcome.summary() : missed.summary());
        }
        long now = System.nanoTime();
        if (interactive && now - progressNanos > PROGRESS_NANOS) {
            progressNanos = now;
            progress.printf(Locale.ROOT, "\r\033[K%,d of %,d seeds, %,.0f s simulated", done, seeds, simulatedSeconds);
        }
        progress.flush();
    }

    private void printLine(String line) {
        progress.println((interactive ? "\r\033[K" : "") + line);
    }

    private void failed(Outcome outcome, String summary) {
        printLine("seed " + outcome.seed() + ": " + summary);
        Matcher property = PROPERTY.matcher(summary);
        failedSeeds
                .computeIfAbsent(property.find() ? property.group() : "other", name -> new TreeSet<>())
                .add(outcome.seed());
        if (violations.size() < MAX_REPORTED) {
            violations.add(outcome);
        }
    }
}
