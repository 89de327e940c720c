package carousel.logging;

import carousel.logging.LogRouting.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The asynchronous log of this process. Loggers add lines to a lock-free queue without blocking, and a dedicated thread
 * writes them to the sinks of their subsystem. If the sinks are too slow and the queue fills up, lines are dropped and
 * their number is logged later.
 *
 * <p>By default, lines of priority {@link LogPriority#INFO} and above go to standard error. Thread-safe. The returned
 * futures complete on the log thread.
 */
public final class NodeLog {
    private static final NodeLog PROCESS = withRecentLines();

    private final Map<String, NodeLogger> loggers = new ConcurrentHashMap<>();
    private final LogQueue queue;
    private final RecentLines recent = new RecentLines();

    /** The routes for lines that are logged from now on. Written while holding this object's monitor. */
    private volatile Snapshot latest = new Snapshot(defaultRouting(), List.of(), null);

    /** The routes for the lines being written now; they lag behind {@link #latest}. Used only by the log thread. */
    private Snapshot current = latest;

    /** Creates a separate log with its own thread and loggers. */
    public NodeLog() {
        this(LogQueue.DEFAULT_LIMIT_CHARACTERS);
    }

    NodeLog(int limitCharacters) {
        queue = new LogQueue(limitCharacters, this::write, this::flush);
    }

    /** Returns the log that the SLF4J loggers of this process write to. */
    public static NodeLog process() {
        return PROCESS;
    }

    private static NodeLog withRecentLines() {
        NodeLog log = new NodeLog();
        var unusedInUse = log.always(log.recent);
        return log;
    }

    /** Returns the newest lines, selected as for {@link #always}. Only the log of the process keeps any. */
    public RecentLines recent() {
        return recent;
    }

    private static LogRouting defaultRouting() {
        return new LogRouting(
                Map.of(), List.of(new Route(FileSink.standardError(LineFormat.DEFAULT), LogPriority.INFO)), false);
    }

    /**
     * Changes the routes for all later lines. Once the future has completed, the caller can close the sinks that are no
     * longer used.
     *
     * @return a future that completes when all earlier lines have reached the old sinks
     */
    public synchronized CompletableFuture<Void> route(LogRouting routing) {
        return change(new Snapshot(routing, latest.always, latest.recorder));
    }

    /** Restores the default route to standard error. Sinks added with {@link #always} stay. */
    public CompletableFuture<Void> routeToStandardError() {
        return route(defaultRouting());
    }

    /**
     * Adds a sink that is independent of the routes. It receives lines of priority {@link LogPriority#INFO} and above,
     * and also less urgent lines of subsystems whose routes enable them.
     *
     * @return a future that completes when the sink is in use
     */
    public synchronized CompletableFuture<Void> always(LogSink sink) {
        List<LogSink> sinks = new ArrayList<>(latest.always);
        sinks.add(sink);
        return change(new Snapshot(latest.routing, List.copyOf(sinks), latest.recorder));
    }

    /**
     * Sets the sink that receives all lines of all subsystems, down to {@link LogPriority#TRACE}, regardless of the
     * routes. From library loggers, which are named after classes, it receives only what the routes enable.
     *
     * @param recorder the sink that replaces the previous recorder, or null for none
     * @return a future that completes when all earlier lines have reached the previous recorder
     */
    public synchronized CompletableFuture<Void> record(@Nullable LogSink recorder) {
        return change(new Snapshot(latest.routing, latest.always, recorder));
    }

    private CompletableFuture<Void> change(Snapshot next) {
        latest = next;
        loggers.values().forEach(logger -> logger.lowest(next.lowest(logger)));
        return runAfterQueuedLines(() -> {
            flush();
            current = next;
        });
    }

    /**
     * Runs a task on the log thread, after all lines that have been logged so far.
     *
     * @return a future that completes when the task has run, or fails with the task's exception
     */
    public CompletableFuture<Void> runAfterQueuedLines(Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        queue.add(() -> {
            try {
                task.run();
                done.complete(null);
            } catch (RuntimeException | Error e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    /**
     * Blocks until all lines that have been logged so far have reached their sinks.
     *
     * @return false on timeout
     */
    public boolean drain(long timeoutMillis) throws InterruptedException {
        try {
            runAfterQueuedLines(this::flush).get(timeoutMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            throw new AssertionError("Flushing the log failed unexpectedly.", e);
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Returns the logger for a subsystem or class name. */
    public Logger logger(String name) {
        NodeLogger known = loggers.get(name);
        if (known != null) {
            return known;
        }
        NodeLogger logger = loggers.computeIfAbsent(name, n -> new NodeLogger(n, this));
        logger.lowest(latest.lowest(logger)); // Done after the map insert, so that no route change is missed.
        return logger;
    }

    void add(LogLine line) {
        queue.add(line);
    }

    boolean callers() {
        return latest.routing.callers();
    }

    private void write(LogLine line) {
        for (ActiveRoute activeRoute : current.activeRoutes(line.subsystem())) {
            if (line.priority().isAtLeast(activeRoute.lowest)) {
                activeRoute.outlet.write(line);
            }
        }
        SinkOutlet recording = current.recording;
        if (recording != null) {
            recording.write(line);
        }
    }

    private void flush() {
        current.outlets.forEach(SinkOutlet::flush);
        current.outlets.forEach(SinkOutlet::flush); // Again, for error lines that the first flush logged.
    }

    /** Reports the state of a failing sink to the other sinks. Called on the log thread. */
    private void report(SinkOutlet failed, LogPriority priority, String text) {
        LogLine line = new LogLine(System.currentTimeMillis(), priority, "MAIN", text, null, null);
        for (SinkOutlet outlet : current.outlets) {
            if (outlet != failed) {
                outlet.write(line);
            }
        }
    }

    private record ActiveRoute(SinkOutlet outlet, LogPriority lowest) {}

    /** One configuration of routes, with the failure state of each sink since it took effect. */
    private final class Snapshot {
        final LogRouting routing;
        final List<LogSink> always;
        final @Nullable LogSink recorder;
        final @Nullable SinkOutlet recording;
        final List<SinkOutlet> outlets;
        private final Map<String, List<ActiveRoute>> subsystems = new HashMap<>();
        private final List<ActiveRoute> others;

        Snapshot(LogRouting routing, List<LogSink> always, @Nullable LogSink recorder) {
            this.routing = routing;
            this.always = always;
            this.recorder = recorder;
            Map<LogSink, SinkOutlet> made = new LinkedHashMap<>();
            others = activeRoutes(routing.others(), made);
            routing.subsystems().forEach((name, routes) -> subsystems.put(name, activeRoutes(routes, made)));
            recording = recorder == null ? null : outlet(recorder, made);
            outlets = List.copyOf(made.values());
        }

        private List<ActiveRoute> activeRoutes(List<Route> routes, Map<LogSink, SinkOutlet> made) {
            List<ActiveRoute> activeRoutes = new ArrayList<>();
            LogPriority lowest = LogPriority.INFO;
            for (Route route : routes) {
                activeRoutes.add(new ActiveRoute(outlet(route.sink(), made), route.lowest()));
                lowest = lower(lowest, route.lowest());
            }
            for (LogSink sink : always) {
                activeRoutes.add(new ActiveRoute(outlet(sink, made), lowest));
            }
            return List.copyOf(activeRoutes);
        }

        private SinkOutlet outlet(LogSink sink, Map<LogSink, SinkOutlet> made) {
            return made.computeIfAbsent(sink, missing -> new SinkOutlet(missing, NodeLog.this::report));
        }

        List<ActiveRoute> activeRoutes(String subsystem) {
            return subsystems.getOrDefault(subsystem, others);
        }

        /** Returns the least urgent priority that any sink accepts from a logger. */
        LogPriority lowest(NodeLogger logger) {
            if (recorder != null && logger.isOfSubsystem()) {
                return LogPriority.TRACE;
            }
            LogPriority lowest = LogPriority.EMERG;
            for (ActiveRoute activeRoute : activeRoutes(logger.subsystem())) {
                lowest = lower(lowest, activeRoute.lowest);
            }
            return lowest;
        }
    }

    private static LogPriority lower(LogPriority one, LogPriority other) {
        return one.isAtLeast(other) ? other : one;
    }
}
