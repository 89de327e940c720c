package carousel.service.sam.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.service.sam.internal.application.Handover;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.application.SupervisorContext;
import carousel.service.sam.internal.config.ConfigurationSection;
import carousel.service.sam.internal.host.LocalHost;
import carousel.service.sam.internal.host.LocalProbes;
import carousel.service.sam.internal.io.ChildServer;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.io.UserSockets;
import carousel.service.sam.internal.report.SupervisorReport;
import carousel.service.sam.internal.singleton.HazardWatch;
import carousel.service.sam.internal.singleton.Singletons;
import carousel.service.sam.internal.singleton.SupervisorServices;
import carousel.service.sam.internal.singleton.placement.PlacementSettings;
import carousel.service.sam.internal.singleton.token.TokenFile;
import carousel.service.sam.internal.stop.KillFile;
import carousel.service.sam.internal.stop.KillLog;
import carousel.service.sam.internal.stop.PlannedStop;
import carousel.service.sam.internal.stop.RunningMarks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A supervisor with its directory, socket and health probes. Use only on the supervisor's event loop. */
final class Supervision {
    private final SupervisorLoop loop;
    private final LocalHost host;
    private final LocalProbes probes;
    private final Supervisor supervisor;
    private final ChildServer server;
    private final UserSockets userSockets;
    private final Singletons singletons;
    private final PlannedStop plannedStop;
    private final HazardWatch hazards;
    private final RunningMarks marks;

    /** Prepares the directory and opens the socket for the applications. */
    Supervision(Path directory, Path runtimeDirectory, SupervisorLoop loop, SupervisorServices services)
            throws IOException {
        this.loop = loop;
        host = new LocalHost(directory, runtimeDirectory);
        probes = new LocalProbes(host);
        userSockets = new UserSockets(host, loop, this::supervisor);
        KillFile killFile = new KillFile(host.directory());
        marks = new RunningMarks(host.directory());
        supervisor = new Supervisor(
                new SupervisorContext(
                        loop,
                        host,
                        probes,
                        services.map(),
                        () -> services.quorum().get().quorate(),
                        services.mayStart(),
                        services.lease()::current,
                        userSockets,
                        new KillLog(loop, InstantSource.system(), killFile.read(), killFile::write),
                        services.beforeStart(),
                        this::applicationsChanged),
                host::javaCommand);
        singletons = new Singletons(loop, supervisor, services, new TokenFile(host.directory()), host.units(), probes);
        hazards = new HazardWatch(loop, host.units(), supervisor);
        plannedStop = new PlannedStop(loop, supervisor, singletons, services.votes());
        try {
            server = new ChildServer(host.directory(), loop, supervisor);
        } catch (IOException e) {
            probes.close();
            throw e;
        }
    }

    private void applicationsChanged() {
        singletons.applicationsChanged();
        hazards.check();
        loop.tryExecute(this::updateMarks); // a restart within one task changes no mark
    }

    private Set<String> updateMarks() {
        return marks.set(supervisor.applications().stream()
                .filter(SupervisedApplication::hasInstance)
                .map(application -> application.settings().name())
                .collect(Collectors.toSet()));
    }

    /** Takes over the previous supervisor's applications, and reports those that were killed without a supervisor. */
    void resume(List<Handover> handovers) {
        supervisor.resume(handovers);
        updateMarks().forEach(supervisor::reportInterrupted);
    }

    Supervisor supervisor() {
        return supervisor;
    }

    Singletons singletons() {
        return singletons;
    }

    /** Returns the stop of the applications. Thread-safe. */
    PlannedStop plannedStop() {
        return plannedStop;
    }

    void configure(ClusterConfiguration configuration) {
        supervisor.nodesChanged(NodeNames.of(configuration));
        if (configuration.isWitness()) {
            singletons.becomeWitness();
        }
        singletons.configureKeys(configuration.keys());
        singletons.configureApplications(ConfigurationSection.read(configuration, host::javaCommand));
        plannedStop.configure(configuration.quorum());
        // A witness takes part, because the servers would wait for the takeover delay of a silent ring member.
        singletons.configure(
                PlacementSettings.of(configuration),
                configuration.isWitness() || ConfigurationSection.requestsSingleton(configuration));
    }

    /** Returns the faults that the states of the applications do not show. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(supervisor.problems());
        problems.addAll(singletons.problems());
        return problems;
    }

    /** Implements {@link ServiceReport.Source}. */
    CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        if (!query.needsOffers()) {
            return CompletableFuture.completedFuture(problemReport(query).build());
        }
        return singletons
                .offers()
                .thenApplyAsync(
                        offers -> {
                            SupervisorReport report = problemReport(query);
                            report.addOffers(offers, this::needsQuorum);
                            return report.build();
                        },
                        loop);
    }

    private SupervisorReport problemReport(ServiceReport.Query query) {
        SupervisorReport report = new SupervisorReport(query, singletons.status(), problems());
        report.exclude(singletons::isExcluded);
        if (plannedStop.isNodeStopping()) {
            report.nodeIsStopping();
        }
        return report;
    }

    private boolean needsQuorum(String name) {
        return supervisor
                .named(name)
                .filter(application -> application.settings().needsQuorum())
                .isPresent();
    }

    /** Writes the keys into a map that has been replaced. */
    void mapChanged() {
        supervisor.mapChanged();
        singletons.mapChanged();
    }

    /** Rejects new connections of applications. */
    void closeSocket() {
        server.close();
        userSockets.closeSockets();
    }

    /** Stops the placement and the health probes. Call it after the event loop has stopped. */
    void close() {
        singletons.close();
        probes.close();
        host.close();
    }
}
