package carousel.service.maglev.internal.floating;

import carousel.api.process.ThreadPools;
import carousel.common.process.CommandArguments;
import carousel.common.process.Program;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.text.Printable;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the administrator's commands when this node's state for a set of addresses changes, with the states and
 * arguments of keepalived's notify scripts. Each set has its own queue, so a command delays only later commands of the
 * same set, and never the addresses. Thread-safe.
 */
final class NotifyCommands {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    static final KeyTable KEYS = new KeyTable("maglev-floating", "maglev.command.NAME");

    /** A command for each change of the node's state. It runs after the state's own command. */
    static final Key NOTIFY = KEYS.add(Key.text("notify"));

    /** The first arguments that {@code notify} gets. */
    static final Key NOTIFY_AS = KEYS.add(Key.text("notify_as").defaultIs("`INSTANCE NAME`"));

    /** A command that runs when the node has begun to serve the addresses, and after another may have. */
    static final Key NOTIFY_MASTER = KEYS.add(Key.text("notify_master"));

    /** A command that runs when the node is starting, could take over, waits for another holder, or lacks quorum. */
    static final Key NOTIFY_BACKUP = KEYS.add(Key.text("notify_backup"));

    /** A command that runs when a problem of this node keeps it from serving the addresses. */
    static final Key NOTIFY_FAULT = KEYS.add(Key.text("notify_fault"));

    /** A command that runs when the node stops, the section was removed, or the node's priority became 0. */
    static final Key NOTIFY_STOP = KEYS.add(Key.text("notify_stop"));

    private static final String PREFIX = MapKeys.PREFIX + MapKeys.COMMAND_PREFIX;
    private static final Set<String> SUFFIXES = Set.copyOf(KEYS.names());
    private static final int MAX_QUEUED_CHANGES = 16;

    /** The retries end, because some scripts always exit with an error after they have restarted a service. */
    private static final int MAX_MASTER_RETRIES = 5;

    enum State {
        MASTER,
        BACKUP,
        FAULT,
        STOP
    }

    /**
     * A state, with this node's priority in it.
     *
     * @param claims changes when the owner must report its state again, because another node may have done so too
     */
    record Standing(State state, int priority, long claims) {
        Standing(State state, int priority) {
            this(state, priority, 0);
        }
    }

    /** A state to report, with the keys of its set as they were, without the prefix and the name. */
    private record Change(Standing standing, Map<String, String> commands) {}

    private final Duration timeout;
    private final Duration firstRetryDelay;
    private final Runnable problemsChanged;
    private final Consumer<String> claimed;

    // Guarded by this.
    private Map<String, Map<String, String>> commandsByName = Map.of();
    private final Map<String, Change> latest = new HashMap<>();
    private final Map<String, Problem> failures = new TreeMap<>();

    /** The changes whose commands have not started. A set has an entry while its thread runs. */
    private final Map<String, Deque<Change>> queues = new HashMap<>();

    /** {@code claimed} gets the name of a set after its commands for MASTER. Both listeners must not block. */
    NotifyCommands(Duration timeout, Duration firstRetryDelay, Runnable problemsChanged, Consumer<String> claimed) {
        this.claimed = claimed;
        this.timeout = timeout;
        this.firstRetryDelay = firstRetryDelay;
        this.problemsChanged = problemsChanged;
    }

    /** Takes the commands from the keys of this node's corosync.conf. */
    synchronized void configure(Map<String, String> fileKeys) {
        Map<String, Map<String, String>> byName = new TreeMap<>();
        fileKeys.forEach((key, value) -> {
            // A key without a further dot is the command of a health check, and so is one that ends with "quoted".
            int dot = key.startsWith(PREFIX) ? key.indexOf('.', PREFIX.length()) : -1;
            if (dot >= 0 && !key.endsWith(".quoted")) {
                byName.computeIfAbsent(key.substring(PREFIX.length(), dot), name -> new TreeMap<>())
                        .put(key.substring(dot + 1), value);
            }
        });
        commandsByName = byName;
    }

    /** Reports the states that differ from the last call's. A set that is missing now has stopped. */
    synchronized void update(Map<String, Standing> standings) {
        standings.forEach((name, standing) -> {
            Change change = new Change(standing, commandsByName.getOrDefault(name, Map.of()));
            Change before = latest.put(name, change);
            if (before == null || before.standing().state() != standing.state()) {
                enqueue(name, change);
            } else if (standing.state() == State.MASTER && before.standing().claims() != standing.claims()) {
                Deque<Change> queue = queues.get(name);
                if (queue == null || queue.isEmpty()) { // otherwise the commands of this state are still to run
                    enqueue(name, change);
                }
            } else if (change.commands().isEmpty()) {
                // A reload removes the commands a moment before it removes their set, which still needs STOP.
                latest.put(name, new Change(standing, before.commands()));
            }
        });
        Map.copyOf(latest).forEach((name, last) -> {
            if (!standings.containsKey(name)) {
                latest.remove(name);
                enqueue(
                        name,
                        new Change(new Standing(State.STOP, last.standing().priority()), last.commands()));
            }
        });
        notifyAll();
    }

    private void enqueue(String name, Change change) {
        if (change.commands().isEmpty()) {
            return;
        }
        Deque<Change> queue = queues.get(name);
        if (queue == null) {
            queue = new ArrayDeque<>();
            ThreadPools.startWhenPossible("maglev-notify", () -> drain(name));
            queues.put(name, queue);
        } else if (queue.size() == MAX_QUEUED_CHANGES) {
            LOG.warn(
                    "The notify commands of the floating address {} are too slow. Skipped the state {}.",
                    name,
                    queue.removeFirst().standing().state());
        }
        queue.addLast(change);
    }

    private void drain(String name) {
        for (Change change = next(name); change != null; change = next(name)) {
            State state = change.standing().state();
            String first = run(name, "notify_" + state.name().toLowerCase(Locale.ROOT), change);
            String second = run(name, NOTIFY.name(), change);
            if (state == State.MASTER) {
                claimed.accept(name);
            }
            finished(name, (first + " " + second).strip());
            if (state == State.MASTER && !first.isEmpty()) {
                retryMaster(name, change, second);
            }
        }
    }

    /** Repeats a failed {@code notify_master}, because clients may reach the owner only through the route that it sets. */
    private void retryMaster(String name, Change change, String otherFailure) {
        for (int retry = 0; retry < MAX_MASTER_RETRIES; retry++) {
            if (!staysMaster(name, firstRetryDelay.multipliedBy(1L << retry))) {
                return;
            }
            String failure = run(name, NOTIFY_MASTER.name(), change);
            claimed.accept(name);
            finished(name, (failure + " " + otherFailure).strip());
            if (failure.isEmpty()) {
                return;
            }
        }
    }

    /** Waits for the delay. Returns false as soon as the node is not the owner, or has a newer state to report. */
    private synchronized boolean staysMaster(String name, Duration delay) {
        long deadlineNanos = System.nanoTime() + delay.toNanos();
        try {
            while (isMasterWithoutChanges(name) && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return isMasterWithoutChanges(name);
    }

    private boolean isMasterWithoutChanges(String name) {
        Change last = latest.get(name);
        Deque<Change> queue = queues.get(name);
        return last != null && last.standing().state() == State.MASTER && (queue == null || queue.isEmpty());
    }

    private synchronized @Nullable Change next(String name) {
        Deque<Change> queue = queues.get(name);
        Change change = queue == null ? null : queue.pollFirst();
        if (change == null) {
            queues.remove(name);
            notifyAll();
        }
        return change;
    }

    private synchronized void finished(String name, String failure) {
        if (failure.isEmpty()) {
            failures.remove(name);
        } else if (latest.containsKey(name)) {
            failures.put(name, new Problem("notify " + name, failure + " Correct the command, and run it yourself."));
        } else {
            failures.remove(name);
            LOG.warn("{}", failure); // the set has stopped, so no status shows the problem
        }
        problemsChanged.run();
    }

    /** Runs one command if it is set. Returns why it failed, or an empty string. The line may contain secrets. */
    private String run(String name, String suffix, Change change) {
        Standing standing = change.standing();
        String subject = "The command " + PREFIX + name + "." + suffix + " for the state " + standing.state();
        try {
            List<String> command =
                    new ArrayList<>(CommandArguments.split(change.commands().getOrDefault(suffix, "")));
            if (command.isEmpty()) {
                return "";
            }
            if (suffix.equals(NOTIFY.name())) {
                command.addAll(
                        CommandArguments.split(change.commands().getOrDefault(NOTIFY_AS.name(), "INSTANCE " + name)));
                command.addAll(List.of(standing.state().name(), Integer.toString(standing.priority())));
            }
            Program.Result result = Program.of(command).discardOutput().run(timeout);
            if (result.timedOut()) {
                return subject + " did not exit within " + timeout.toMillis() + " ms and was killed.";
            }
            return result.succeeded() ? "" : subject + " exited with status " + result.status() + ".";
        } catch (IOException | IllegalArgumentException e) {
            return subject + " could not be started: " + e.getMessage() + ".";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return subject + " was interrupted.";
        }
    }

    /** Returns the failures for the present states, and the keys that are mistyped. {@code names} has all sets. */
    synchronized List<Problem> problems(Set<String> names) {
        failures.keySet().retainAll(names);
        List<Problem> problems = new ArrayList<>(failures.values());
        commandsByName.forEach((name, commands) -> commands.forEach((suffix, line) -> {
            String key = Printable.of(PREFIX + name + "." + suffix);
            if (!names.contains(name) || !SUFFIXES.contains(suffix)) {
                problems.add(new Problem(
                        key,
                        "The command never runs. The key needs the name of a section in maglev.floating, followed by"
                                + " notify, notify_master, notify_backup, notify_fault or notify_stop."));
            }
            try {
                var _ = CommandArguments.split(line);
            } catch (IllegalArgumentException e) {
                problems.add(new Problem(key, "The command cannot run, because " + e.getMessage() + "."));
            }
        }));
        return problems;
    }

    /** Waits until all queued commands have run, and returns false if the time has run out first. */
    synchronized boolean awaitIdle(Duration limit) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!queues.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        return queues.isEmpty();
    }
}
