package carousel.service.sam.internal.application;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.totem.Lease;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.ManualLoop;
import carousel.sam.protocol.Frame;
import carousel.service.sam.internal.application.probe.HealthProbes;
import carousel.service.sam.internal.host.ExitReport;
import carousel.service.sam.internal.host.ProcessHost;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.io.Child;
import carousel.service.sam.internal.io.ChildEndpoints;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.stop.KillLog;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A fake host with a manual clock. Signals take effect immediately. */
public final class FakeMachine implements ProcessHost, HealthProbes, ChildEndpoints {
    public final ManualLoop loop = new ManualLoop();
    final FakeIcmap map = new FakeIcmap();

    /** The signals sent to applications, and the handover commands sent to guards. */
    public final List<String> signals = new ArrayList<>();

    public final Map<String, String> problems = new HashMap<>();
    final Map<Long, FakeProcess> processes = new HashMap<>();
    final Set<Long> guards = new TreeSet<>();

    /** The processes that received the start signal. */
    final List<Long> signalledToStart = new ArrayList<>();

    /** The command of the latest process. */
    List<String> lastCommand = List.of();

    public boolean isQuorate;
    public BooleanSupplier mayStart = () -> isQuorate;
    public boolean isHealthy;
    public boolean canCheck = true;

    /** The number of leftover processes that survive SIGKILL. */
    public int unkillable;

    /** Whether processes outlive the main process until they are killed. */
    boolean hasDescendants;

    ExitReport exitReport = ExitReport.NONE;

    public final FakeUnits units = new FakeUnits();
    List<Problem> storedKills = List.of();
    public final KillLog kills = new KillLog(
            loop, () -> Instant.EPOCH.plusNanos(loop.nanoTime()), List.of(), warnings -> storedKills = warnings);
    boolean areUnitsStarting;
    boolean lacksThreads;

    /** The duration of a health check. */
    long probeMillis;

    /** Whether applications exit on the warning signal. */
    public boolean exitsOnWarning = true;

    /** A real process whose input stands for that of a singleton's guard, or 0. */
    public long guardPid;

    int trimPolls;
    int stateChanges;

    private long lastPid = 100;

    public SupervisorContext context() {
        return new SupervisorContext(
                loop,
                this,
                this,
                () -> map,
                () -> isQuorate,
                () -> mayStart.getAsBoolean(),
                () -> Lease.NOT_REQUIRED,
                this,
                kills,
                () -> {},
                () -> stateChanges++);
    }

    private FakeProcess start(Consumer<String> reader) {
        FakeProcess process = new FakeProcess(++lastPid, reader);
        processes.put(lastPid, process);
        return process;
    }

    private void guardReads(String line) {
        String[] fields = line.split(" ", -1);
        switch (fields[0]) {
            case "group", "left", "end" -> {}
            case "leave", "stay" -> signals.add(fields[0]);
            default -> {
                signals.add(fields[0]);
                if (exitsOnWarning || fields[0].equals("KILL")) {
                    process(Long.parseLong(fields[1])).exit(fields[0].equals("KILL") ? 137 : 143);
                }
            }
        }
    }

    public FakeProcess process(long pid) {
        FakeProcess process = processes.get(pid);
        if (process == null) {
            throw new AssertionError("there is no process " + pid);
        }
        return process;
    }

    /** Makes the latest instance exit, and runs the loop. */
    public void exitLastInstance(int status) {
        FakeProcess last = process(lastPid);
        if (guards.contains(lastPid)) {
            throw new AssertionError("the last process was a guard");
        }
        last.exit(status);
        loop.run();
    }

    @Override
    public @Nullable String problem(Application application) {
        return problems.get(application.name());
    }

    @Override
    public Process start(Application application, int instance, long guardId, @Nullable Permit permit)
            throws IOException {
        String problem = problems.get(application.name());
        if (problem != null) {
            throw new IOException(problem);
        }
        if (!guards.contains(guardId) || !process(guardId).isAlive()) {
            throw new AssertionError("no guard watches " + application.name());
        }
        lastCommand = application.command();
        long pid = lastPid + 1;
        return start(line -> signalledToStart.add(pid));
    }

    @Override
    public Process startGuard(Application application) {
        FakeProcess guard = guardPid == 0 ? start(this::guardReads) : new FakeProcess(guardPid, this::guardReads);
        processes.put(guard.pid(), guard);
        guards.add(guard.pid());
        return guard;
    }

    @Override
    public void open(Application application) {
        // fake processes need no socket
    }

    @Override
    public void remove(String name) {
        // there is none
    }

    @Override
    public void beginOutput(String name) {
        // there is none
    }

    @Override
    public boolean hasLeftovers(String name, long spareId) {
        return hasDescendants;
    }

    @Override
    public int killLeftovers(String name, long spareId) {
        return unkillable;
    }

    @Override
    public ExitReport inspect(String name, long guardId, int instance, Process process) {
        return exitReport;
    }

    @Override
    public Units units() {
        return units;
    }

    @Override
    public void killOrphans(Set<String> names) {
        // there are none
    }

    @Override
    public void deleteFilesExcept(Set<String> names) {}

    @Override
    public void trimOutput(String name) {
        trimPolls++;
    }

    @Override
    public List<String> lastLines(String name) {
        return List.of("the last line");
    }

    @Override
    public CompletableFuture<String> check(Application application, long guardId) {
        if (!canCheck) {
            return CompletableFuture.failedFuture(new OutOfMemoryError("unable to create native thread"));
        }
        if (probeMillis == 0) {
            return CompletableFuture.completedFuture(checkResult());
        }
        CompletableFuture<String> result = new CompletableFuture<>();
        loop.newTimer(() -> result.complete(checkResult())).start(TimeUnit.MILLISECONDS.toNanos(probeMillis));
        return result;
    }

    private String checkResult() {
        if (areUnitsStarting) {
            return UNITS_STARTING;
        }
        return isHealthy ? "" : "HTTP status 503";
    }

    @Override
    public CompletableFuture<String> hostProblem(Application application) {
        return CompletableFuture.completedFuture(problems.getOrDefault(application.name(), ""));
    }

    @Override
    public boolean isWaitingForThread() {
        return lacksThreads;
    }

    /** An instance's side of its connection. */
    static final class FakeChild implements Child {
        final List<Frame> received = new ArrayList<>();

        List<Frame.Kind> kinds() {
            return received.stream().map(Frame::kind).toList();
        }

        @Override
        public void send(Frame frame) {
            received.add(frame);
        }

        @Override
        public void close() {
            throw new AssertionError("no child of these tests is closed");
        }
    }
}
