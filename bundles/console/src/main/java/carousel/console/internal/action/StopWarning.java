package carousel.console.internal.action;

import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cpg.Cpg;
import carousel.api.ipc.IpcService;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.api.service.ClusterService;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.InstalledBundle;
import carousel.replacement.prediction.ConnectedClient;
import carousel.replacement.prediction.StopImpact;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;

/** Describes what clients and the cluster lose when a bundle stops. */
final class StopWarning {
    private static final int MAX_NAMES = 20;

    /** The services that clients or other nodes rely on. ClusterService covers the watchdog and user services. */
    private static final List<Class<?>> ESSENTIAL = List.of(
            Node.class,
            ClusterService.class,
            IpcService.class,
            Cpg.class,
            Cmap.class,
            Cfg.class,
            Quorum.class,
            Sam.class);

    private static final Set<String> COMMAND_LINE = Set.of("carousel.shell", "org.apache.felix.gogo.runtime");

    private StopWarning() {}

    /** Returns the warning, or nothing if no client, command or essential service depends on the bundle. */
    static Optional<String> of(Bundle stopped, StopImpact impact, NodeServices services) {
        if (COMMAND_LINE.contains(InstalledBundle.nameOf(stopped))) {
            return Optional.of("The command line then cannot reach this node, and cannot print a login link there."
                    + " Only the console or a restart of the node can start the bundle again.");
        }
        Set<Bundle> essential = ESSENTIAL.stream()
                .flatMap(service -> impact.bundlesLosing(service).stream())
                .collect(Collectors.toSet());
        boolean closesConnections = !impact.closedIpcServices().isEmpty();
        if (essential.isEmpty() && !closesConnections) {
            return Optional.empty();
        }
        List<String> dependents = essential.stream()
                .filter(bundle -> !bundle.equals(stopped))
                .map(InstalledBundle::nameOf)
                .toList();
        StringJoiner warning = new StringJoiner(" ");
        warning.add("Clients or the cluster depend on this bundle"
                + (dependents.isEmpty() ? "." : ", and so do " + names(dependents) + "."));
        if (closesConnections) {
            warning.add("Clients may be disconnected, and they cannot veto the stop."
                    + " Pacemaker then exits, and the node may be fenced.");
            warning.add(disconnectedClients(impact));
        }
        if (essential.stream()
                .anyMatch(bundle -> InstalledBundle.of(bundle).provides().contains("service mon"))) {
            warning.add("This also stops the watchdog service and resource monitoring.");
        }
        if (!impact.bundlesLosing(Sam.class).isEmpty()) {
            warning.add("Supervised applications may be stopped: " + names(applications(services)) + ".");
        }
        if (services.has(Sam.class)
                && Stream.of(Sam.class, Cpg.class, Quorum.class)
                        .anyMatch(type -> !impact.bundlesLosing(type).isEmpty())
                && services.query(Sam.class, Sam::applications).stream()
                        .anyMatch(status -> status.singleton() != null)) {
            warning.add("Singletons that run on this node stop, and move to another node.");
        }
        return Optional.of(warning.toString());
    }

    /** Returns what the node would lose and needs to reach its peers. */
    static Optional<String> lostConnectivity(StopImpact impact) {
        return query(impact::lostConnectivity);
    }

    private static <T> T query(Callable<T> prediction) {
        try {
            return prediction.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConsoleException("The request was interrupted.");
        } catch (Exception e) {
            throw new ConsoleException("The node cannot predict the effect of the stop: " + e);
        }
    }

    private static List<String> applications(NodeServices services) {
        return services.query(Sam.class, Sam::applications).stream()
                .map(ApplicationStatus::name)
                .toList();
    }

    /**
     * Lists the affected clients by name. Process ids are omitted, because the warning must still read the same when
     * the user confirms it.
     */
    private static String disconnectedClients(StopImpact impact) {
        try {
            List<String> clients = query(impact::disconnectedClients).stream()
                    .map(ConnectedClient::name)
                    .toList();
            return "Clients that lose their connections: " + names(clients) + ".";
        } catch (ConsoleException e) {
            return "Cannot list the connected clients: " + ConsoleException.messageOf(e);
        }
    }

    /**
     * Lists at most {@link #MAX_NAMES} names. The browser sends the warning back to confirm it, and that request has a
     * size limit.
     */
    private static String names(Collection<String> all) {
        Set<String> distinct = new TreeSet<>(all);
        return distinct.isEmpty()
                ? "none"
                : distinct.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                        + (distinct.size() > MAX_NAMES ? " and " + (distinct.size() - MAX_NAMES) + " more" : "");
    }
}
