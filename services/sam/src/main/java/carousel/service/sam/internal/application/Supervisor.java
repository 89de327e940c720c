package carousel.service.sam.internal.application;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.SingletonStatus;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.output.OutputTrimmer;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.io.Child;
import carousel.service.sam.internal.io.ChildAcceptor;
import carousel.service.sam.internal.io.ChildListener;
import carousel.service.sam.internal.report.SupervisorReport;
import carousel.service.sam.internal.stop.KillLog;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages all supervised applications, whether from corosync.conf or added by clients. Use only on its event loop. */
public final class Supervisor implements ChildAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private static final SingletonStatus UNPLACED = new SingletonStatus(0, 0, "The supervisor is starting.");

    /** Limits what the API adds. The configuration reader has the same limit for corosync.conf. */
    private static final int MAX_APPLICATIONS = 1000;

    private final SupervisorContext context;
    private final ApplicationKeys.JavaCommand java;
    private final LoopTimer pollTimer;
    private final StoredDataLimit storedDataLimit;

    /** Concurrent for {@link #stopTimeoutMillis} and {@link #longestStopTimeoutMillis}. */
    private final SortedMap<String, SupervisedApplication> applications = new ConcurrentSkipListMap<>();

    /** For each application that is stopping, its replacement, or empty if it is being removed. */
    private final Map<String, Optional<Application>> successors = new HashMap<>();

    /** The names of the applications that come from corosync.conf. */
    private final Set<String> configured = new HashSet<>();

    /** The error message for each rejected application in corosync.conf, by name. */
    private final SortedMap<String, String> rejected = new TreeMap<>();

    /** The rejected applications whose settings are valid, but need something that this host lacks. */
    private final Map<String, DeferredApplication> deferred = new HashMap<>();

    /** The deferred applications that were stopped, and so must not start when the host is ready. */
    private final Set<String> held = new HashSet<>();

    private Map<String, SingletonStatus> placement = Map.of();

    private NodeNames nodeNames = NodeNames.NONE;
    private int pollsLeft;
    private boolean isStoppingAll;
    private boolean isQuorumEnding;

    public Supervisor(SupervisorContext context, ApplicationKeys.JavaCommand java) {
        this(context, java, Runtime.getRuntime().maxMemory());
    }

    public Supervisor(SupervisorContext context, ApplicationKeys.JavaCommand java, long heapBytes) {
        this.context = context;
        this.storedDataLimit = new StoredDataLimit(context.loop(), applications.values(), heapBytes);
        this.java = java;
        this.pollTimer = context.loop().newTimer(this::poll);
    }

    /**
     * Checks the output files and the processes once per second, because not every exit is reported. Without processes,
     * the polls end when the last output has been checked.
     */
    private void poll() {
        pollsLeft--;
        if (applications.values().stream().anyMatch(SupervisedApplication::hasProcesses)) {
            resumePolls();
        } else if (pollsLeft > 0) {
            pollTimer.start(Ticks.nanosUntilNext(context.loop()));
        }
        applications.keySet().forEach(context.host()::trimOutput);
        applications().forEach(SupervisedApplication::poll);
    }

    private void resumePolls() {
        pollsLeft = OutputTrimmer.MAX_POLLS_PER_CHECK;
        if (!pollTimer.isRunning()) {
            pollTimer.start(Ticks.nanosUntilNext(context.loop()));
        }
    }

    // ---- corosync.conf

    /**
     * Applies corosync.conf: starts new applications, stops removed ones and restarts changed ones. A running
     * application whose new settings are rejected continues with its old settings.
     */
    public void configure(SamConfiguration configuration) {
        if (isStoppingAll) {
            return;
        }
        SortedMap<String, String> rejections = new TreeMap<>(configuration.rejected());
        Set<String> present = new HashSet<>(rejections.keySet());
        cancelRetries();
        for (Application application : configuration.applications()) {
            present.add(application.name());
            String problem = apply(application);
            if (problem != null) {
                rejections.put(application.name(), problem);
            }
        }
        rejections.forEach(this::reject);
        rejected.keySet().retainAll(rejections.keySet());
        held.retainAll(rejections.keySet());
        for (String name : List.copyOf(configured)) {
            if (!present.contains(name)) {
                LOG.info("Stopping application {}, which was removed from corosync.conf.", name);
                configured.remove(name);
                replace(name, Optional.empty());
            }
        }
        deleteUnusedFiles();
    }

    private void deleteUnusedFiles() {
        Set<String> names = new HashSet<>(applications.keySet());
        names.addAll(rejected.keySet());
        context.host().deleteFilesExcept(names);
    }

    private void reject(String name, String reason) {
        if (!reason.equals(rejected.put(name, reason))) {
            LOG.error(
                    "The settings of application {} are rejected: {}.{}",
                    name,
                    reason,
                    deferred.containsKey(name) ? " The node checks this again after the restart delay." : "");
        }
    }

    private void defer(Application application, String problem) {
        String name = application.name();
        deferred.put(name, new DeferredApplication(application, problem, context, () -> retry(name)));
    }

    private void cancelRetries() {
        deferred.values().forEach(DeferredApplication::cancel);
        deferred.clear();
    }

    /** Applies the settings of a deferred application again. Does nothing for other names. */
    private void retry(String name) {
        DeferredApplication waiting = deferred.remove(name);
        if (waiting == null) {
            return;
        }
        waiting.cancel();
        if (named(name).filter(SupervisedApplication::isFrozen).isPresent()) { // the settings would restart it
            defer(waiting.settings(), rejected.getOrDefault(name, ""));
            return;
        }
        String problem = apply(waiting.settings());
        if (problem == null) {
            LOG.info("Application {} can now run on this node.", name);
            rejected.remove(name);
        } else {
            reject(name, problem);
        }
    }

    /** Applies one application's settings. Returns why they are rejected, or null. */
    private @Nullable String apply(Application application) {
        String name = application.name();
        SupervisedApplication running = applications.get(name);
        Optional<Application> successor = successors.get(name);
        if (running != null && successor == null && !configured.contains(name)) {
            return "its name is already used by an application that was added through the API";
        }
        Optional<Application> wanted = Optional.of(application);
        boolean isUnchanged = successor == null
                ? running != null && running.settings().equals(application)
                : successor.equals(wanted);
        if (isUnchanged) {
            if (running != null && successor == null) {
                if (!application.user().isEmpty()) {
                    var _ = context.host().problem(application); // looks the user up again
                }
                running.retryFailedStart();
            }
            return null;
        }
        String problem = context.host().problem(application);
        if (problem != null) {
            defer(application, problem);
            return problem;
        }
        configured.add(name);
        if (running == null) {
            start(application, ApplicationSnapshot.NONE);
        } else {
            LOG.info("Restarting application {} with new settings.", name);
            replace(name, wanted);
        }
        return null;
    }

    /**
     * Stops an application, then starts its successor, if any. If called again before it has stopped, the last call
     * wins.
     */
    private void replace(String name, Optional<Application> successor) {
        SupervisedApplication running = applications.get(name);
        boolean isStopping = successors.put(name, successor) != null;
        if (running == null || isStopping) {
            return;
        }
        CompletableFuture<Void> replaced = running.stop().thenRun(() -> {
            applications.remove(name);
            ApplicationSnapshot snapshot = running.handOver();
            Optional<Application> next = successors.remove(name);
            if (next != null && next.isPresent()) {
                start(next.get(), snapshot);
            } else if (!isStoppingAll) {
                deleteUnusedFiles();
            }
        });
        // The future fails if this supervisor stops meanwhile. The next supervisor then completes the replacement.
        Futures.logFailureAtDebug(replaced, LOG, "Replacing application " + name);
    }

    private void start(Application application, ApplicationSnapshot snapshot) {
        SupervisedApplication added = new SupervisedApplication(application, context, snapshot, this::resumePolls);
        applications.put(application.name(), added);
        added.setQuorumEnding(isQuorumEnding);
        if (!held.remove(application.name())) {
            added.start();
        }
    }

    // ---- requests from clients and commands

    public void add(Application application) {
        String name = application.name();
        if (applications.containsKey(name)) {
            throw new CorosyncException(CorosyncStatus.EXIST, "The application " + name + " already exists.");
        }
        if (applications.size() >= MAX_APPLICATIONS) {
            throw new CorosyncException(
                    CorosyncStatus.TOO_BIG,
                    "This node already has " + MAX_APPLICATIONS + " applications, which is the limit. Remove one.");
        }
        Application checked;
        try {
            checked = ApplicationKeys.parse(ApplicationKeys.of(application), java);
        } catch (IllegalArgumentException e) {
            throw invalidApplication(name, String.valueOf(e.getMessage()));
        }
        if (applications().stream()
                .anyMatch(other -> !Collections.disjoint(other.settings().units(), checked.units()))) {
            throw invalidApplication(name, "another application has the same unit");
        }
        check(checked);
        start(checked, ApplicationSnapshot.NONE);
    }

    private void check(Application application) {
        String problem = context.host().problem(application);
        if (problem != null) {
            throw invalidApplication(application.name(), problem);
        }
    }

    private static CorosyncException invalidApplication(String name, String reason) {
        return new CorosyncException(
                CorosyncStatus.INVALID_PARAM, "The application " + name + " cannot be run: " + reason + ".");
    }

    public CompletableFuture<Void> remove(String name) {
        SupervisedApplication application = find(name);
        if (configured.contains(name)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "The application " + name
                            + " is defined in corosync.conf. To remove it, delete its section and reload.");
        }
        replace(name, Optional.empty());
        return application.stop();
    }

    public void start(String name) {
        context.kills().clear(name);
        if (startDeferred(name)) {
            return;
        }
        findStartable(name, false).start();
    }

    /** Throws what a start or a restart would throw. Only a real start examines the host of a deferred application. */
    public void checkStart(String name, boolean isRestart) {
        if (!deferred.containsKey(name)) {
            findStartable(name, isRestart);
        }
    }

    /** Checks the host for a deferred application. Returns whether that has started it with its new settings. */
    private boolean startDeferred(String name) {
        boolean wasDeferred = deferred.containsKey(name);
        held.remove(name);
        retry(name);
        return wasDeferred && !rejected.containsKey(name);
    }

    /** Keeps a deferred application from starting. Returns whether there is nothing else to stop. */
    private boolean hold(String name) {
        if (deferred.containsKey(name)) {
            held.add(name);
        }
        return held.contains(name) && !applications.containsKey(name);
    }

    public CompletableFuture<Void> stop(String name) {
        return hold(name) ? CompletableFuture.completedFuture(null) : find(name).stop();
    }

    public CompletableFuture<Void> restart(String name) {
        if (startDeferred(name)) {
            return successors.containsKey(name) ? find(name).stop() : CompletableFuture.completedFuture(null);
        }
        return findStartable(name, true).restart();
    }

    private SupervisedApplication findStartable(String name, boolean isRestart) {
        SupervisedApplication application = find(name);
        if (isRestart && application.isStandby()) {
            SingletonStatus singleton = placement.getOrDefault(name, UNPLACED);
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "The singleton " + name + " does not run on this node. "
                            + (singleton.ownerNodeId() == 0
                                    ? singleton.waitReason()
                                    : "Restart it on " + nodeNames.describe(singleton.ownerNodeId()) + "."));
        }
        check(application.settings()); // before the stop, so that a missing program does not cause an outage
        return application;
    }

    /** Starts one instance of a frozen singleton. The future completes when a restart's old processes have exited. */
    public CompletableFuture<Void> startFrozen(String name, boolean isRestart) {
        SupervisedApplication application = findStartable(name, false);
        CompletableFuture<Void> stopped = isRestart ? application.stop() : CompletableFuture.completedFuture(null);
        held.remove(name);
        application.start();
        application.requestFrozenStart(true);
        return stopped;
    }

    public CompletableFuture<Void> markFailed(String name) {
        return hold(name) ? CompletableFuture.completedFuture(null) : find(name).markFailed();
    }

    public SupervisedApplication find(String name) {
        SupervisedApplication application = applications.get(name);
        if (application == null) {
            String reason = rejected.get(name);
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST,
                    reason == null
                            ? "There is no application " + name + "."
                            : "The application " + name + " is not running, because its settings are rejected: "
                                    + reason + ".");
        }
        return application;
    }

    public List<ApplicationStatus> status() {
        SortedMap<String, ApplicationStatus> all = new TreeMap<>();
        Set<String> singletons = deferredSingletons().keySet();
        rejected.forEach((name, reason) -> {
            State state = held.contains(name) ? State.STOPPED : State.FAILED;
            SingletonStatus singleton = singletons.contains(name) ? placement.getOrDefault(name, UNPLACED) : null;
            all.put(name, new ApplicationStatus(name, state, 0, 0, 0, 0, reason, "", singleton));
        });
        applications.forEach((name, application) -> {
            String reason = rejected.get(name);
            ApplicationStatus status = application.status(placement.getOrDefault(name, UNPLACED));
            all.put(
                    name,
                    reason == null
                            ? status
                            : status.withLastFailure(
                                    "keeps its previous settings, because those in corosync.conf are rejected: "
                                            + reason));
        });
        return List.copyOf(all.values());
    }

    /** Returns the faults that the state of an application does not show. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(context.kills().problems());
        applications.forEach((name, application) -> {
            String reason = rejected.get(name);
            if (reason != null) {
                problems.add(new Problem(
                        Severity.WARNING,
                        "application_settings_rejected",
                        name,
                        "Application " + name + " keeps its previous settings, because those in corosync.conf are"
                                + " rejected: " + reason + ".",
                        "Correct this, or the application will not start after the node's next restart."));
            }
            problems.addAll(application.problems());
            problems.addAll(application.stopNotes());
        });
        List<String> unchecked = applications.values().stream()
                .filter(each -> each.isServing() && each.settings().health() instanceof Health.Alive)
                .map(each -> each.settings().name())
                .toList();
        if (!unchecked.isEmpty()) {
            problems.add(SupervisorReport.withoutHealthCheck(unchecked));
        }
        return problems;
    }

    // ---- singletons

    public List<SupervisedApplication> applications() {
        return List.copyOf(applications.values());
    }

    public Optional<SupervisedApplication> named(String name) {
        return Optional.ofNullable(applications.get(name));
    }

    /** Returns the singletons for which this host lacks something, such as the program, with the reasons. */
    public Map<String, String> deferredSingletons() {
        Map<String, String> reasons = new HashMap<>();
        deferred.forEach((name, waiting) -> {
            if (waiting.settings().isSingleton() && !applications.containsKey(name)) {
                reasons.put(name, rejected.getOrDefault(name, ""));
            }
        });
        return reasons;
    }

    /** Returns whether an application is a singleton, or needs the shutdown of another node to wait for its stop. */
    public boolean needsPlacement() {
        return applications.values().stream()
                .anyMatch(
                        each -> each.settings().isSingleton() || each.settings().needsQuorum());
    }

    public void placementChanged(Map<String, SingletonStatus> statuses) {
        placement = statuses;
    }

    // ---- external events

    public void nodesChanged(NodeNames names) {
        nodeNames = names;
    }

    public void quorumChanged(boolean isQuorate) {
        List.copyOf(applications.values()).forEach(application -> application.quorumChanged(isQuorate));
    }

    /** Stops the applications that need quorum, because a shutdown is about to end it, or lets them start again. */
    public void setQuorumEnding(boolean isEnding) {
        isQuorumEnding = isEnding;
        applications().forEach(application -> application.setQuorumEnding(isEnding));
    }

    public void mapChanged() {
        applications.values().forEach(SupervisedApplication::mapChanged);
    }

    @Override
    public ChildListener connected(String name, int instance, Child child) throws IOException {
        SupervisedApplication application = applications.get(name);
        Instance running = application == null ? null : application.instance(instance);
        if (application == null || running == null) {
            throw new IOException("instance " + instance + " of " + name + " is no longer running");
        }
        running.session().connected(child);
        return storedDataLimit.guard(application, running.session());
    }

    /** Reports an application that the node's previous process has not stopped. The guard's record is the same kill. */
    public void reportInterrupted(String name) {
        var _ = context.host().units().takeKill(name);
        context.kills().addInterrupted(name);
    }

    public KillLog kills() {
        return context.kills();
    }

    /** Returns the timeout of an application's planned stop, or 0 if there is no such application. Thread-safe. */
    public long stopTimeoutMillis(String name) {
        return named(name)
                .map(each -> StopTimeouts.plannedMillis(each.settings()))
                .orElse(0L);
    }

    /** Returns the longest {@link #stopTimeoutMillis} of all applications. Thread-safe. */
    public long longestStopTimeoutMillis() {
        return applications.keySet().stream()
                .mapToLong(this::stopTimeoutMillis)
                .max()
                .orElse(0);
    }

    /** Stops all applications and ignores later reloads. The future completes when all processes have exited. */
    public CompletableFuture<Void> stopAll(long timeoutMillis) {
        isStoppingAll = true;
        cancelRetries();
        successors.replaceAll((name, next) -> Optional.empty());
        List<CompletableFuture<Void>> stops = new ArrayList<>();
        List.copyOf(applications.values()).forEach(application -> stops.add(application.stopWithin(timeoutMillis)));
        return CompletableFuture.allOf(stops.toArray(CompletableFuture<?>[]::new));
    }

    /** Releases all applications for the next supervisor. */
    public List<Handover> handOver() {
        cancelRetries();
        List<Handover> handovers = new ArrayList<>();
        applications.forEach((name, application) -> {
            // The next supervisor checks an application against corosync.conf only if this flag is set. It is also set
            // during a replacement or removal, so that the next supervisor completes that change.
            boolean isConfigured = configured.contains(name) || successors.containsKey(name);
            handovers.add(new Handover(
                    name, ApplicationKeys.of(application.settings()), isConfigured, application.handOver()));
        });
        applications.clear();
        successors.clear();
        return handovers;
    }

    /** Takes over the previous supervisor's applications. The list is empty for the node's first supervisor. */
    public void resume(List<Handover> handovers) {
        handovers.forEach(this::takeOver);
        context.host().killOrphans(applications.keySet());
    }

    private void takeOver(Handover handover) {
        String name = handover.name();
        try {
            Application settings = ApplicationKeys.parse(handover.settings(), java);
            SupervisedApplication application =
                    new SupervisedApplication(settings, context, handover.snapshot(), this::resumePolls);
            applications.put(name, application);
            if (handover.isConfigured()) {
                configured.add(name);
            }
            application.resume(handover.snapshot());
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "Cannot take over application {} after the restart of the sam service, so the application is"
                            + " killed: {}.",
                    name,
                    e.getMessage());
        }
    }
}
