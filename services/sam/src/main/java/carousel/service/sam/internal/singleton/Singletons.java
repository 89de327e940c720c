package carousel.service.sam.internal.singleton;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.application.UnitWatch;
import carousel.service.sam.internal.application.probe.HealthProbes;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.report.SingletonOffers;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import carousel.service.sam.internal.singleton.placement.LocalFacts;
import carousel.service.sam.internal.singleton.placement.LocalState;
import carousel.service.sam.internal.singleton.placement.MaintenanceFile;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes;
import carousel.service.sam.internal.singleton.placement.MaintenanceReplica;
import carousel.service.sam.internal.singleton.placement.PlacementService;
import carousel.service.sam.internal.singleton.placement.PlacementSettings;
import carousel.service.sam.internal.singleton.placement.Progress;
import carousel.service.sam.internal.singleton.placement.RestoredState;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import carousel.service.sam.internal.singleton.token.TokenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the supervisor to the placement, which has its own thread. That thread starts with the first singleton, or
 * with {@link #join}. Use only on the supervisor's event loop, unless a method states otherwise.
 */
public final class Singletons {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** A singleton that has no owner for a shorter time is being restarted or moved, which is not worth a log line. */
    private static final long VACANCY_LOG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Running(SupervisorLoop loop, PlacementService service) {}

    private final EventLoop loop;
    private final Supervisor supervisor;
    private final SupervisorServices services;
    private final TokenFile tokenFile;
    private final MaintenanceFile maintenanceFile;
    private final FrozenSettings frozenSettings;
    private final SingletonRecords records;
    private final SingletonAddresses addresses;
    private final OwnerKeys ownerKeys;
    private final UnitWatch units;
    private final SingletonFitness fitness;
    private final OwnerFaults faults;
    private final LoopTimer vacancyLog;
    private final List<CompletableFuture<PlacementService>> awaitingStart = new ArrayList<>();
    private final Set<Long> grantedTokens = new HashSet<>();
    private final Map<String, SingletonStatus> logged = new HashMap<>();

    /** The token of each singleton whose last known instance ran on this node. */
    private final Map<String, Long> ownedTokens = new HashMap<>();

    private Map<String, SingletonStatus> statuses = Map.of();
    private @Nullable PlacementSettings settings;
    private MaintenanceState maintenance = MaintenanceState.NONE;
    private RestoredState restored = RestoredState.NONE;
    private String startFailure = "";
    private boolean isJoinRequested;
    private boolean isRequested;
    private boolean isPublishing;
    private volatile @Nullable Running running;
    private volatile boolean isLeaving;
    private volatile Consumer<MaintenanceState> maintenanceListener = state -> {};

    public Singletons(
            EventLoop loop,
            Supervisor supervisor,
            SupervisorServices services,
            TokenFile tokenFile,
            Units hostUnits,
            HealthProbes probes) {
        this.loop = loop;
        this.supervisor = supervisor;
        this.services = services;
        this.tokenFile = tokenFile;
        maintenanceFile = new MaintenanceFile(tokenFile.directory());
        frozenSettings = new FrozenSettings(supervisor);
        records = new SingletonRecords(tokenFile.directory());
        addresses = new SingletonAddresses(loop, services.balancer(), this::applicationsChanged);
        ownerKeys = new OwnerKeys(services.map());
        units = new UnitWatch(
                loop,
                hostUnits,
                supervisor.kills(),
                supervisor::applications,
                services.lease()::resetMillis,
                () -> isLeaving || services.lease().isArmingWatchdog(),
                this::applicationsChanged);
        HostChecks host = new HostChecks(loop, probes::takeoverProblem, this::applicationsChanged);
        fitness = new SingletonFitness(supervisor, host, units.disks(), addresses, records);
        faults = new OwnerFaults(
                loop, supervisor, units, fitness::of, records, services.lease(), this::applicationsChanged);
        vacancyLog = loop.newTimer(() -> statuses.forEach(this::log));
    }

    /**
     * Applies corosync.conf. The node takes part even if the requested singleton is rejected or not started yet, because
     * the application may still run with its previous settings, and the other nodes must know that.
     */
    public void configure(PlacementSettings next, boolean requestsSingleton) {
        isRequested = requestsSingleton;
        settings = next;
        Running present = running;
        if (present != null) {
            present.service().configure(next);
        }
        applicationsChanged();
    }

    /** Call this before {@link #configureApplications}. The role changes only with a restart. */
    public void becomeWitness() {
        units.keepDropInsAsWitness();
    }

    /** Passes the applications of corosync.conf to the supervisor, without the changes of frozen singletons. */
    public void configureApplications(SamConfiguration configuration) {
        frozenSettings.configure(configuration);
        units.configure(configuration);
        records.retain(name ->
                supervisor.status().stream().anyMatch(status -> status.name().equals(name)));
        applicationsChanged();
    }

    /** Reads which floating addresses follow which application, and what a restore has left in corosync.conf. */
    public void configureKeys(SortedMap<String, String> keys) {
        restored = RestoredState.of(keys);
        addresses.configure(keys);
    }

    /** Returns the problems of systemd units, and a warning for each singleton that this node has given up. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(units.problems());
        singletons().forEach(each -> records.problem(each.settings().name()).ifPresent(problems::add));
        return problems;
    }

    /** Checks the host, and then returns whether the placement would give each singleton to this node. */
    public CompletableFuture<SingletonOffers> offers() {
        return afterPublishing(fitness.checkForQuery())
                .thenCompose(checked -> Optional.ofNullable(running)
                        .map(present -> present.service().candidacies())
                        .orElse(CompletableFuture.completedFuture(Map.of())))
                .thenApplyAsync(
                        candidacies -> new SingletonOffers(
                                candidacies,
                                fitness.hostProblems(),
                                name -> fitness.earlierFailure(name).or(() -> units.restrictionProblem(name)),
                                proven()),
                        loop);
    }

    private Set<String> proven() {
        return singletons()
                .map(SupervisedApplication::settings)
                .filter(records::isProven)
                .map(Application::name)
                .collect(Collectors.toSet());
    }

    private LocalFacts facts() {
        boolean needsOtherNodes = supervisor.applications().stream()
                .filter(each -> !each.settings().isSingleton() && !each.isStuck())
                .anyMatch(each -> each.dependsOnQuorum() || (isLeaving && each.isStopping()));
        return new LocalFacts(proven(), needsOtherNodes, supervisor.longestStopTimeoutMillis());
    }

    /** Continues after the task in which {@link #applicationsChanged} passes the check's result to the placement. */
    private CompletableFuture<Void> afterPublishing(CompletableFuture<Void> check) {
        return check.thenRunAsync(() -> {}, loop);
    }

    /** Returns whether a singleton is not meant for this node, and has no instance here. */
    public boolean isExcluded(String name) {
        return fitness.isExcluded(name)
                && supervisor
                        .named(name)
                        .filter(each -> each.fencingToken() != 0)
                        .isEmpty();
    }

    /** Returns the status of all applications, with the disks of the singletons. */
    public List<ApplicationStatus> status() {
        return supervisor.status().stream()
                .map(status -> status.withDisks(units.diskStatus(status.name())))
                .toList();
    }

    private Stream<SupervisedApplication> singletons() {
        return supervisor.applications().stream().filter(each -> each.settings().isSingleton());
    }

    /** Starts or restarts any application at an administrator's request. */
    public CompletableFuture<Void> start(String name, boolean isRestart) {
        return ifModesAllowStart(name, isFrozen -> start(name, isRestart, isFrozen));
    }

    /** Fails as {@link #start} would, and changes nothing. */
    public CompletableFuture<Void> checkStart(String name, boolean isRestart) {
        return ifModesAllowStart(name, isFrozen -> {
            supervisor.checkStart(name, isRestart && !isFrozen);
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Calls {@code next} on the event loop, with whether the application is a frozen singleton. */
    private CompletableFuture<Void> ifModesAllowStart(String name, Function<Boolean, CompletableFuture<Void>> next) {
        Running present = running;
        if (present == null || !maintenance.frozen().contains(name) || !isSingleton(name)) {
            return next.apply(false);
        }
        return present.service()
                .reasonNotToStartFrozen(name)
                .thenComposeAsync(
                        reason -> {
                            if (!reason.isEmpty()) {
                                throw new CorosyncException(
                                        CorosyncStatus.INVALID_PARAM,
                                        "The singleton " + name + " is frozen, and cannot start on this node. "
                                                + reason);
                            }
                            return next.apply(maintenance.frozen().contains(name));
                        },
                        loop);
    }

    private CompletableFuture<Void> start(String name, boolean isRestart, boolean isFrozen) {
        CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
        if (isFrozen) {
            stopped = supervisor.startFrozen(name, isRestart);
        } else if (isRestart) {
            stopped = supervisor.restart(name);
        } else {
            supervisor.start(name);
        }
        records.clearGaveUp(name);
        return stopped;
    }

    private boolean isSingleton(String name) {
        return supervisor
                        .named(name)
                        .filter(each -> each.settings().isSingleton())
                        .isPresent()
                || supervisor.deferredSingletons().containsKey(name);
    }

    /** Takes part in the placement even without a singleton, in order to keep a copy of the maintenance modes. */
    void join() {
        isJoinRequested = true;
        applicationsChanged();
    }

    /** Implements {@link carousel.api.internal.maintenance.Maintenance#confirmedState}. Thread-safe. */
    public Optional<MaintenanceState> confirmedModes() {
        Running present = running;
        return present == null ? Optional.empty() : present.service().confirmedModes();
    }

    void onMaintenanceChange(Consumer<MaintenanceState> listener) {
        maintenanceListener = listener;
    }

    /** Joins the placement, and returns it when it has started. */
    public CompletableFuture<PlacementService> placement() {
        CompletableFuture<PlacementService> started = new CompletableFuture<>();
        awaitingStart.add(started);
        join();
        return started;
    }

    /** Notifies the placement after the current task, so that it does not take the middle of a restart for a stop. */
    public void applicationsChanged() {
        if (!isPublishing) {
            isPublishing = true;
            loop.tryExecute(this::publish);
        }
    }

    private void publish() {
        units.check();
        isPublishing = false;
        if (running == null
                && settings != null
                && !isLeaving
                && (isRequested || isJoinRequested || restored.isPresent() || supervisor.needsPlacement())) {
            start(settings);
        }
        Map<String, AddressFitness.Role> roles = new HashMap<>();
        supervisor.deferredSingletons().keySet().forEach(name -> roles.put(name, AddressFitness.Role.OTHER));
        singletons().forEach(each -> roles.put(each.settings().name(), AddressFitness.Role.of(each)));
        addresses.setRoles(roles);
        fitness.applicationsChanged();
        faults.check();
        Running present = running;
        if (present != null) {
            Set<Long> returned = new HashSet<>(grantedTokens);
            supervisor.applications().forEach(application -> returned.remove(application.fencingToken()));
            grantedTokens.removeAll(returned);
            present.service().setResources(faults.resources());
            present.service().setFacts(facts());
            present.service().localChanged(localStates(), returned);
            awaitingStart.forEach(started -> started.complete(present.service()));
            awaitingStart.clear();
        } else if (isLeaving || !startFailure.isEmpty()) {
            CorosyncException failure = new CorosyncException(
                    CorosyncStatus.LIBRARY, isLeaving ? "The supervisor is stopping." : startFailure);
            awaitingStart.forEach(started -> started.completeExceptionally(failure));
            awaitingStart.clear();
        }
        services.applicationsChanged().run();
        Set<String> proven = proven();
        singletons().forEach(this::updateRecords); // last, so that the disk does not delay a successor
        if (!proven.equals(proven())) {
            applicationsChanged();
        }
    }

    private void updateRecords(SupervisedApplication singleton) {
        String name = singleton.settings().name();
        Progress progress = singleton.progress("");
        if (singleton.hasGivenUp()) {
            records.gaveUp(name, progress.lastFailure());
        } else if (progress.phase() == Phase.RUNNING) {
            records.clearGaveUp(name);
        }
        // Without a health check, each restart of a program that only crashes would count as a proof.
        if (singleton.isRetrying()) {
            records.clearProven(name);
        } else if (!singleton.hasGivenUp() && progress.phase() == Phase.RUNNING) {
            records.setProven(singleton.settings());
        }
        if (singleton.fencingToken() != 0) {
            ownedTokens.put(name, singleton.fencingToken());
        }
        Long owned = ownedTokens.get(name);
        if (owned != null && maintenance.frozen().contains(name)) {
            records.setOwnedToken(name, owned);
        }
    }

    /** Returns {@link Progress#pending}. */
    private String pending(String name) {
        if (frozenSettings.isDeferred(name)) {
            return "It has yet to restart with its new settings.";
        }
        Fitness own = fitness.of(name);
        return own.level() == Fitness.Level.FIT ? "" : "That node " + own.reason() + ".";
    }

    /** An excluded node need not have the program, so it reports its exclusion instead of a failure. */
    private Progress deferredProgress(String name, String reason) {
        return fitness.isExcluded(name)
                ? new Progress(Phase.DOWN, 0, "", "", pending(name), false)
                : Progress.unavailable(reason);
    }

    private Map<String, LocalState> localStates() {
        Map<String, LocalState> states = new HashMap<>();
        supervisor
                .deferredSingletons()
                .forEach((name, reason) -> states.put(
                        name, new LocalState(Availability.UNAVAILABLE, false, deferredProgress(name, reason), 0)));
        for (SupervisedApplication application : supervisor.applications()) {
            String name = application.settings().name();
            LocalState state = application.localState();
            if (application.settings().isSingleton() || state.availability() == Availability.UNCOORDINATED) {
                states.put(
                        name,
                        new LocalState(
                                state.availability(),
                                state.isCrashLooping(),
                                application.progress(pending(name)),
                                records.ownedToken(name),
                                fitness.of(name).level() == Fitness.Level.UNFIT,
                                application.cannotUnmount()
                                        && units.disks().fitness(name).equals(Fitness.FIT)));
            }
        }
        units.availability()
                .forEach((name, limit) -> states.put(
                        name, states.getOrDefault(name, LocalState.ABSENT).limitedTo(limit)));
        states.replaceAll((name, state) -> fitness.isExcluded(name) ? state.excluded() : state);
        return states;
    }

    private void start(PlacementSettings initial) {
        try {
            restored.copyTo(tokenFile, maintenanceFile);
            FencingTokens tokens =
                    new FencingTokens(services.highestToken().get(), tokenFile.read(), System::currentTimeMillis);
            MaintenanceModes stored = maintenanceFile.read();
            SupervisorLoop own = new SupervisorLoop("carousel-sam-placement");
            PlacementService service = new PlacementService(
                    own,
                    initial,
                    services.quorum(),
                    services.lease(),
                    tokens,
                    tokenFile,
                    new MaintenanceReplica(own, tokens, stored, maintenanceFile),
                    new Decisions());
            service.setHostId(HostId.of(tokenFile.directory()));
            // The very first report must list the instances that are still running without "singleton".
            service.setResources(units.resources());
            service.setFacts(facts());
            service.localChanged(localStates(), Set.of());
            running = new Running(own, service);
            servicesChanged();
        } catch (IOException e) {
            String failure = "This node cannot run singletons: " + e + ". Restart the bundle carousel.service.sam.";
            if (!failure.equals(startFailure)) {
                LOG.error("{}", failure);
            }
            startFailure = failure;
            Map<String, SingletonStatus> unplaced = new HashMap<>();
            localStates().keySet().forEach(name -> unplaced.put(name, new SingletonStatus(0, 0, failure)));
            supervisor.placementChanged(unplaced);
        }
    }

    /** Applies a change of the quorum, of the lease or of the cpg service. Thread-safe. */
    public void servicesChanged() {
        Running present = running;
        if (present != null) {
            present.service().refresh(services.cpg());
        }
    }

    public CompletableFuture<Void> takeOver(String name) {
        boolean isSingleton = supervisor.find(name).settings().isSingleton();
        Running present = running;
        CompletableFuture<Boolean> accepted = present != null && isSingleton
                ? present.service().takeOver(name)
                : CompletableFuture.completedFuture(false);
        return accepted.thenAccept(isAccepted -> {
            if (!isAccepted) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "The application " + name
                                + " does not wait for a takeover. Only a singleton does, on a quorate node that is alone in a two_node cluster.");
            }
            LOG.warn("Taking over singleton {}, because an operator confirmed that the other node is down.", name);
        });
    }

    /** Moves all singletons to other nodes; see {@link PlacementService#handOver}. Thread-safe. */
    public CompletableFuture<Void> handOver(boolean isNodeStopping) {
        isLeaving = true;
        Running present = running;
        return present == null
                ? CompletableFuture.completedFuture(null)
                : present.service().handOver(isNodeStopping);
    }

    /** Returns the placement if it has started. Thread-safe. */
    public Optional<PlacementService> startedPlacement() {
        return Optional.ofNullable(running).map(Running::service);
    }

    /** Stops the placement. Call it after the supervisor's event loop has stopped. */
    public void close() {
        units.disks().close();
        Running present = running;
        if (present != null) {
            present.service().close();
            present.loop().close(() -> {});
        }
    }

    public void balancerChanged() {
        addresses.balancerChanged();
    }

    public void mapChanged() {
        ownerKeys.writeAll();
    }

    private void log(String name, SingletonStatus status) {
        if (isSingleton(name)) {
            ownerKeys.set(name, status.ownerNodeId());
        }
        if (!isSingleton(name) || status.equals(logged.put(name, status)) || isLeaving) {
            return;
        }
        if (status.ownerNodeId() == 0 && maintenance.disabled().contains(name)) {
            LOG.info("Singleton {} is stopped. {}", name, status.waitReason());
        } else if (status.ownerNodeId() == 0) {
            LOG.warn("Singleton {} runs on no reachable node. {}", name, status.waitReason());
        } else {
            LOG.info(
                    "Singleton {} {} with fencing token {}.",
                    name,
                    status.describe(names().describe(status.ownerNodeId())),
                    status.fencingToken());
        }
    }

    private Map<String, Long> otherOwners() {
        Map<String, Long> tokens = new HashMap<>();
        statuses.forEach((name, status) -> {
            if (status.phase() == Phase.RUNNING && settings != null && status.ownerNodeId() != settings.nodeId()) {
                tokens.put(name, status.fencingToken());
            }
        });
        return tokens;
    }

    private NodeNames names() {
        return settings == null ? NodeNames.NONE : settings.names();
    }

    /** Moves the placement's calls to the supervisor's event loop. */
    private final class Decisions implements PlacementService.Listener {
        @Override
        public void granted(String name, Permit permit) {
            loop.tryExecute(() -> {
                grantedTokens.add(permit.token());
                applicationsChanged(); // returns the token unless the application takes it
                supervisor.named(name).ifPresent(application -> application.granted(permit));
            });
        }

        @Override
        public void revoked(String name, long timeoutMillis) {
            loop.tryExecute(() -> supervisor.named(name).ifPresent(application -> application.revoked(timeoutMillis)));
        }

        @Override
        public void stays(String name, long token) {
            loop.tryExecute(() -> supervisor.named(name).ifPresent(application -> application.stay(token)));
        }

        @Override
        public void successorsChanged(Set<String> names) {
            loop.tryExecute(() -> faults.setSuccessors(names));
        }

        @Override
        public void quorumEndingChanged(boolean isEnding) {
            loop.tryExecute(() -> supervisor.setQuorumEnding(isEnding));
        }

        @Override
        public void shutdownRequested() {
            services.requestShutdown().run();
        }

        @Override
        public void earlierOwnersChanged(String name, long token, EarlierOwners state) {
            loop.tryExecute(() -> units.disks().setEarlierOwners(name, token, state));
        }

        @Override
        public boolean mayUseDiskOf(String name) {
            return units.disks().mayBeInUseNow(name);
        }

        @Override
        public boolean checkHost(String name) {
            loop.tryExecute(() -> Futures.ignore(afterPublishing(fitness.checkBeforeStart(name))
                    .thenRun(() -> Optional.ofNullable(running)
                            .ifPresent(present -> present.service().hostChecked(name)))));
            return true;
        }

        @Override
        public void maintenanceChanged(MaintenanceState now) {
            maintenanceListener.accept(now); // not through the supervisor, which may be waiting for a disk
            loop.tryExecute(() -> {
                if (!now.equals(maintenance)) {
                    maintenance.frozen().stream()
                            .filter(name -> !now.frozen().contains(name))
                            .forEach(this::unfrozen);
                    maintenance = now;
                    LOG.info("Maintenance: {}.", MaintenanceService.describe(now, names()));
                    frozenSettings.setFrozen(now.frozen());
                    applicationsChanged();
                }
            });
        }

        private void unfrozen(String name) {
            records.setOwnedToken(name, 0);
            supervisor.named(name).ifPresent(application -> application.requestFrozenStart(false));
        }

        @Override
        public void statusChanged(Map<String, SingletonStatus> now) {
            loop.tryExecute(() -> {
                statuses = now;
                supervisor.placementChanged(now);
                services.applicationsChanged().run();
                units.disks().setOtherOwners(otherOwners());
                logged.keySet().retainAll(now.keySet());
                ownerKeys.retain(now.keySet());
                now.forEach((name, status) -> {
                    if (status.ownerNodeId() != 0 || isLeaving) {
                        log(name, status);
                    }
                    if (status.phase() == Phase.RUNNING) {
                        records.clearReset(name);
                    }
                    if (status.fencingToken() > ownedTokens.getOrDefault(name, records.ownedToken(name))
                            && settings != null
                            && status.ownerNodeId() != settings.nodeId()) {
                        ownedTokens.remove(name);
                        records.setOwnedToken(name, 0);
                    }
                });
                vacancyLog.start(VACANCY_LOG_NANOS);
            });
        }
    }
}
