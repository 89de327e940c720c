package carousel.service.sam.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.maintenance.MaintenanceRequest;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.sam.SingletonStatus;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.singleton.Availability;
import carousel.service.sam.internal.singleton.FencingTokens;
import carousel.service.sam.internal.singleton.LocalState;
import carousel.service.sam.internal.singleton.MaintenanceFile;
import carousel.service.sam.internal.singleton.MaintenanceModes;
import carousel.service.sam.internal.singleton.MaintenanceReplica;
import carousel.service.sam.internal.singleton.Permit;
import carousel.service.sam.internal.singleton.PlacementService;
import carousel.service.sam.internal.singleton.PlacementSettings;
import carousel.service.sam.internal.singleton.TokenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the supervisor to the placement, which has its own thread. That thread starts with the first singleton, or
 * with {@link #join}. Use only on the supervisor's event loop, unless a method states otherwise.
 */
final class Singletons {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** How long a stopping node waits for a successor, in addition to the stop timeout. */
    private static final long SUCCESSOR_TIMEOUT_MILLIS = 1000;

    /** A singleton that has no owner for a shorter time is being restarted or moved, which is not worth a log line. */
    private static final long VACANCY_LOG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Running(SupervisorLoop loop, PlacementService service) {}

    private final EventLoop loop;
    private final Supervisor supervisor;
    private final SupervisorServices services;
    private final TokenFile tokenFile;
    private final MaintenanceFile maintenanceFile;
    private final FrozenSettings frozenSettings;
    private final LoopTimer vacancyLog;
    private final List<CompletableFuture<PlacementService>> awaitingStart = new ArrayList<>();
    private final Set<Long> grantedTokens = new HashSet<>();
    private final Map<String, SingletonStatus> logged = new HashMap<>();
    private Map<String, SingletonStatus> statuses = Map.of();
    private @Nullable PlacementSettings settings;
    private MaintenanceState maintenance = MaintenanceState.NONE;
    private String startFailure = "";
    private boolean isJoinRequested;
    private boolean isRequested;
    private boolean isPublishing;
    private volatile @Nullable Running running;
    private volatile boolean isLeaving;
    private volatile Consumer<MaintenanceState> maintenanceListener = state -> {};

    Singletons(EventLoop loop, Supervisor supervisor, SupervisorServices services, TokenFile tokenFile) {
        this.loop = loop;
        this.supervisor = supervisor;
        this.services = services;
        this.tokenFile = tokenFile;
        maintenanceFile = new MaintenanceFile(tokenFile.directory());
        frozenSettings = new FrozenSettings(supervisor);
        vacancyLog = loop.newTimer(() -> statuses.forEach(this::log));
    }

    /**
     * Applies corosync.conf. The node takes part even if the requested singleton is rejected or not started yet, because
     * the application may still run with its previous settings, and the other nodes must know that.
     */
    void configure(PlacementSettings next, boolean requestsSingleton) {
        isRequested = requestsSingleton;
        settings = next;
        Running present = running;
        if (present != null) {
            present.service().configure(next);
        }
        applicationsChanged();
    }

    /** Passes the applications of corosync.conf to the supervisor, without the changes of frozen singletons. */
    void configureApplications(SamConfiguration configuration) {
        frozenSettings.configure(configuration);
    }

    /** Takes part in the placement even without a singleton, in order to keep a copy of the maintenance modes. */
    void join() {
        isJoinRequested = true;
        applicationsChanged();
    }

    void onMaintenanceChange(Consumer<MaintenanceState> listener) {
        maintenanceListener = listener;
    }

    CompletableFuture<SortedMap<String, SingletonStatus>> change(MaintenanceRequest request) {
        CompletableFuture<PlacementService> started = new CompletableFuture<>();
        awaitingStart.add(started);
        join();
        return started.thenCompose(service -> service.change(request));
    }

    /** Notifies the placement after the current task, so that it does not take the middle of a restart for a stop. */
    void applicationsChanged() {
        if (!isPublishing) {
            isPublishing = true;
            loop.tryExecute(this::publish);
        }
    }

    private void publish() {
        isPublishing = false;
        if (running == null
                && settings != null
                && !isLeaving
                && (isRequested || isJoinRequested || supervisor.hasSingletons())) {
            start(settings);
        }
        Running present = running;
        if (present != null) {
            Set<Long> returned = new HashSet<>(grantedTokens);
            supervisor.applications().forEach(application -> returned.remove(application.fencingToken()));
            grantedTokens.removeAll(returned);
            present.service().localChanged(localStates(), returned);
            awaitingStart.forEach(started -> started.complete(present.service()));
            awaitingStart.clear();
        } else if (isLeaving || !startFailure.isEmpty()) {
            CorosyncException failure = new CorosyncException(
                    CorosyncStatus.LIBRARY, isLeaving ? "The supervisor is stopping." : startFailure);
            awaitingStart.forEach(started -> started.completeExceptionally(failure));
            awaitingStart.clear();
        }
    }

    private Map<String, LocalState> localStates() {
        Map<String, LocalState> states = new HashMap<>();
        for (SupervisedApplication application : supervisor.applications()) {
            LocalState state = application.localState();
            if (application.settings().isSingleton() || state.availability() == Availability.UNCOORDINATED) {
                states.put(application.settings().name(), state);
            }
        }
        return states;
    }

    private void start(PlacementSettings initial) {
        try {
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
            // The very first report must list the instances that are still running without "singleton".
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

    /** Returns whether this node takes part in the placement. Thread-safe. */
    boolean isActive() {
        return running != null;
    }

    /** Applies a change of the quorum, of the lease or of the cpg service. Thread-safe. */
    void servicesChanged() {
        Running present = running;
        if (present != null) {
            present.service().refresh(services.cpg());
        }
    }

    CompletableFuture<Void> takeOver(String name) {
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

    /** Moves all singletons to other nodes, and waits for that. Call it on another thread. Repeated calls do nothing. */
    void handOver(long stopTimeoutMillis) {
        boolean isRepeated = isLeaving;
        isLeaving = true;
        Running present = running;
        if (present == null || isRepeated) {
            return;
        }
        try {
            present.service()
                    .handOver(stopTimeoutMillis)
                    .get(stopTimeoutMillis + SUCCESSOR_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Some singletons were not handed over in time. Other nodes start them after the takeover delay.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the placement. Call it after the supervisor's event loop has stopped. */
    void close() {
        Running present = running;
        if (present != null) {
            present.service().close();
            present.loop().close(() -> {});
        }
    }

    private void log(String name, SingletonStatus status) {
        if (status.equals(logged.put(name, status)) || isLeaving) {
            return;
        }
        if (status.ownerNodeId() == 0 && maintenance.disabled().contains(name)) {
            LOG.info("Singleton {} is stopped. {}", name, status.waitReason());
        } else if (status.ownerNodeId() == 0) {
            LOG.warn("Singleton {} runs on no reachable node. {}", name, status.waitReason());
        } else {
            LOG.info(
                    "{} runs singleton {} with fencing token {}.",
                    names().describe(status.ownerNodeId()),
                    name,
                    status.fencingToken());
        }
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
        public void maintenanceChanged(MaintenanceState now) {
            maintenanceListener.accept(now); // not through the supervisor, which may be waiting for a disk
            loop.tryExecute(() -> {
                if (!now.equals(maintenance)) {
                    maintenance = now;
                    LOG.info("Maintenance: {}.", MaintenanceService.describe(now, names()));
                    frozenSettings.setFrozen(now.frozen());
                }
            });
        }

        @Override
        public void statusChanged(Map<String, SingletonStatus> now) {
            loop.tryExecute(() -> {
                statuses = now;
                supervisor.placementChanged(now);
                logged.keySet().retainAll(now.keySet());
                now.forEach((name, status) -> {
                    if (status.ownerNodeId() != 0) {
                        log(name, status);
                    }
                });
                vacancyLog.start(VACANCY_LOG_NANOS);
            });
        }
    }
}
