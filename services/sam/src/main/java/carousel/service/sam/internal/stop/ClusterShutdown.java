package carousel.service.sam.internal.stop;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.ShutdownMode;
import carousel.api.cpg.Cpg;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.ClusterStop;
import carousel.api.internal.diagnosis.Problem;
import carousel.common.log.Futures;
import carousel.service.sam.internal.singleton.placement.PlacementService;
import carousel.service.sam.internal.singleton.placement.Shutdown;
import carousel.service.sam.internal.singleton.placement.ShutdownView;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link ClusterStop} with the ordinary shutdown of each node. This node only requests those shutdowns, and
 * keeps the nodes in the ring until it has collected their kills. If it fails meanwhile, they still finish.
 *
 * @param placement starts the placement, if necessary
 * @param drain stops this node's applications
 */
public record ClusterShutdown(
        Supplier<CompletableFuture<PlacementService>> placement,
        Supplier<@Nullable Cpg> cpg,
        Supplier<@Nullable Cfg> cfg,
        Runnable drain,
        ApplicationStops stops)
        implements ClusterStop {
    /** The time for a node to join the supervisors' group, to begin its shutdown, or to respond. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 50;

    /** The programs that have a node fenced if it leaves without them, by process group. */
    private static final Map<String, String> FENCING_PROGRAMS =
            Map.of("crmd\0", "Pacemaker", "dlm:controld\0", "dlm_controld");

    @Override
    public Result stop(boolean isForced) throws InterruptedException {
        Cpg groups = cpg.get();
        Cfg control = cfg.get();
        if (groups == null || control == null) {
            throw rejection("This node lacks the service cpg or cfg. Start its bundle.");
        }
        for (Map.Entry<String, String> program : FENCING_PROGRAMS.entrySet()) {
            if (!await(groups.members(program.getKey())).isEmpty()) {
                throw rejection(program.getValue() + " runs on this ring, and must stop first. Use its own tools, such"
                        + " as \"pcs cluster stop --all\".");
            }
        }
        PlacementService service = await(placement.get());
        ShutdownView before = requireMembers(service, isForced);
        ApplicationStops.Watch watch = stops.watchCluster();
        List<Problem> kills;
        try {
            service.setStopsCluster(true);
            try {
                awaitApplications(service);
                kills = watch.await(RESPONSE_TIMEOUT);
            } finally {
                service.setStopsCluster(false);
            }
            return awaitDepartures(service, before, kills);
        } finally {
            Futures.ignore(control.tryShutdown(ShutdownMode.IMMEDIATE));
        }
    }

    /** Waits until all members of the ring can follow the request. */
    private ShutdownView requireMembers(PlacementService service, boolean isForced) throws InterruptedException {
        ShutdownView view = poll(service, RESPONSE_TIMEOUT, each -> silent(each).isEmpty());
        if (view.settings().isWitness()) {
            throw rejection("This node is a witness. Run the command on a server.");
        }
        if (!view.reported().containsKey(view.settings().nodeId())) {
            throw rejection("This node has not joined the supervisors' process group. Try again.");
        }
        // The first command ends this node without waiting for the result of a second one.
        for (Map.Entry<Integer, Shutdown> node : view.reported().entrySet()) {
            if (node.getValue().stage() == Shutdown.Stage.STOPS_CLUSTER) {
                throw new CorosyncException(
                        CorosyncStatus.TRY_AGAIN,
                        "A command on " + view.settings().names().describe(node.getKey())
                                + " is already stopping the cluster, and will print the result.");
            }
        }
        if (!silent(view).isEmpty() && !isForced) {
            throw rejection("These nodes run an older release, Corosync, or no bundle carousel.service.sam: "
                    + view.settings().names().list(silent(view))
                    + ". Stop them yourself, or use --force to stop only the others.");
        }
        return view;
    }

    private static Set<Integer> silent(ShutdownView view) {
        Set<Integer> silent = new TreeSet<>(view.ring());
        silent.add(view.settings().nodeId());
        silent.removeAll(view.reported().keySet());
        return silent;
    }

    private void awaitApplications(PlacementService service) throws InterruptedException {
        drain.run();
        ShutdownView begun = poll(
                service,
                RESPONSE_TIMEOUT,
                view -> view.reported().values().stream().allMatch(node -> node.stage() != Shutdown.Stage.NONE));
        long longestMillis = begun.reported().values().stream()
                .mapToLong(Shutdown::stopMillis)
                .max()
                .orElse(0);
        poll(service, RESPONSE_TIMEOUT.plusMillis(longestMillis), view -> {
            drain.run(); // keeps the votes and the deadline up to date, as the launcher does in a shutdown
            return view.reported().values().stream().allMatch(node -> node.stopMillis() == 0);
        });
    }

    private Result awaitDepartures(PlacementService service, ShutdownView before, List<Problem> kills)
            throws InterruptedException {
        int localId = before.settings().nodeId();
        Set<Integer> leaving = new TreeSet<>(before.reported().keySet());
        leaving.remove(localId);
        Set<Integer> running =
                new TreeSet<>(poll(service, LEAVE_TIMEOUT, view -> Collections.disjoint(view.ring(), leaving))
                        .ring());
        running.remove(localId);
        Set<Integer> stopped = new TreeSet<>(before.ring());
        stopped.removeAll(running);
        return new Result(stopped, running, kills);
    }

    /** Returns the first view that meets the condition, or the last one after the timeout. */
    private static ShutdownView poll(PlacementService service, Duration timeout, Predicate<ShutdownView> isReached)
            throws InterruptedException {
        long beginNanos = System.nanoTime();
        while (true) {
            ShutdownView view = await(service.shutdowns());
            if (isReached.test(view) || System.nanoTime() - beginNanos >= timeout.toNanos()) {
                return view;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static <T> T await(CompletableFuture<T> result) throws InterruptedException {
        return Futures.await(
                result,
                RESPONSE_TIMEOUT,
                cause -> new CorosyncException(CorosyncStatus.LIBRARY, String.valueOf(cause.getMessage())),
                () -> new CorosyncException(CorosyncStatus.TRY_AGAIN, "The supervisor of this node does not respond."));
    }

    private static CorosyncException rejection(String reason) {
        return new CorosyncException(CorosyncStatus.INVALID_PARAM, reason + " Nothing was stopped.");
    }
}
