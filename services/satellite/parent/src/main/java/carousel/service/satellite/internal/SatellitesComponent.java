package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.NodeReferences;
import carousel.api.internal.SatelliteDryRun;
import carousel.api.internal.ServiceReport;
import carousel.api.process.ThreadPools;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import carousel.text.net.SatelliteSection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Provides the service {@link Satellites} and the node's report as a parent, by passing each call to the event loop. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {Satellites.class, SatelliteDryRun.class, ServiceReport.Source.class})
public final class SatellitesComponent implements Satellites, SatelliteDryRun, ServiceReport.Source {
    private final ParentComponent parent;

    @Activate
    public SatellitesComponent(@Reference ParentComponent parent) {
        this.parent = parent;
    }

    @Override
    public CompletableFuture<SatelliteOverview> overview() {
        return query(Connections::overview);
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return onLoop(parent.service()::report)
                .thenApply(report -> report.withShared(NodeReferences.problems(SatelliteSection.PREFIX, query)));
    }

    CompletableFuture<Connections.StandbyCount> standbyCount() {
        return query(Connections::standbyCount);
    }

    CompletableFuture<Boolean> hasSeveralAnchors() {
        return query(Connections::hasSeveralAnchors);
    }

    CompletableFuture<Integer> outdatedCount() {
        return query(Connections::outdatedCount);
    }

    @Override
    public CompletableFuture<Void> move(int satelliteId, int parentId) {
        return submit(RosterMessage.of(Kind.MOVE, parentId, List.of(satelliteId)));
    }

    @Override
    public CompletableFuture<Void> moveAndWait(int satelliteId, int parentId) {
        return submitAndWait(RosterMessage.of(Kind.MOVE, parentId, List.of(satelliteId)));
    }

    @Override
    public CompletableFuture<Void> checkMove(int satelliteId, int parentId) {
        return run(connections -> connections.check(RosterMessage.of(Kind.MOVE, parentId, List.of(satelliteId))));
    }

    @Override
    public CompletableFuture<Set<Integer>> nodesWithLossyMoves() {
        return query(Connections::nodesWithLossyMoves);
    }

    @Override
    public CompletableFuture<Void> drainAndWait(int parentId) {
        return submitAndWait(RosterMessage.of(Kind.DRAIN, parentId, List.of()));
    }

    @Override
    public CompletableFuture<Void> unpin(int satelliteId) {
        return run(connections -> connections.unpin(satelliteId));
    }

    @Override
    public CompletableFuture<Void> drain(int parentId) {
        return submit(RosterMessage.of(Kind.DRAIN, parentId, List.of()));
    }

    @Override
    public CompletableFuture<Void> resume(int parentId) {
        return submit(RosterMessage.of(Kind.RESUME, parentId, List.of()));
    }

    @Override
    public CompletableFuture<Void> spread() {
        return submit(RosterMessage.of(Kind.SPREAD, 0, List.of()));
    }

    private CompletableFuture<Void> submit(RosterMessage request) {
        return run(connections -> connections.submit(request));
    }

    /** Submits a request, and completes when it has taken effect. */
    CompletableFuture<Void> submitAndWait(RosterMessage request) {
        record Submitted(CompletableFuture<Void> outcome) {}
        return query(connections -> new Submitted(connections.submitAndFollow(request)))
                .thenCompose(Submitted::outcome)
                .whenCompleteAsync((result, failure) -> {}, ThreadPools.shared());
    }

    private CompletableFuture<Void> run(Consumer<Connections> action) {
        return query(connections -> {
                    action.accept(connections);
                    return true;
                })
                .thenRun(() -> {});
    }

    private <T> CompletableFuture<T> query(Function<Connections, T> query) {
        return onLoop(() -> query.apply(connections()));
    }

    private <T> CompletableFuture<T> onLoop(Supplier<T> query) {
        try {
            // The second stage keeps the caller's callbacks off the event loop.
            return CompletableFuture.supplyAsync(query, parent.loop())
                    .whenCompleteAsync((result, failure) -> {}, ThreadPools.shared());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new CorosyncException(CorosyncStatus.TRY_AGAIN, "The node is stopping."));
        }
    }

    private Connections connections() {
        Connections connections = parent.service().connections();
        if (connections == null) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST,
                    "This node is not a parent: its corosync.conf has no usable satellites section. See the log for"
                            + " details.");
        }
        return connections;
    }
}
