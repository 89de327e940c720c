package carousel.console.internal.action;

import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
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
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Works out what clients and the cluster lose when a bundle stops. */
final class StopWarning {
    private static final int MAX_NAMES = 20;

    /** The services that clients or other nodes rely on. ClusterService covers the watchdog and user services. */
    private static final Set<String> ESSENTIAL = Stream.of(
                    Node.class,
                    ClusterService.class,
                    IpcService.class,
                    Cpg.class,
                    Cmap.class,
                    Cfg.class,
                    Quorum.class,
                    Sam.class)
            .map(Class::getName)
            .collect(Collectors.toUnmodifiableSet());

    private StopWarning() {}

    /**
     * Returns the warning, or nothing if no essential service depends on the bundle.
     *
     * @param isProviderInUse whether a bundle provides a transport, cipher or compression that the ring uses
     */
    static Optional<String> of(Bundle stopped, NodeServices services, Predicate<Bundle> isProviderInUse) {
        List<Bundle> essential = services
                .use(ServiceComponentRuntime.class, components -> new Dependents(services.context(), components))
                .affectedBy(stopped)
                .stream()
                .filter(bundle -> Dependents.servicesOf(bundle).anyMatch(ESSENTIAL::contains)
                        || (!bundle.equals(stopped) && isProviderInUse.test(bundle)))
                .toList();
        if (essential.isEmpty()) {
            return Optional.empty();
        }
        List<String> dependents = essential.stream()
                .filter(bundle -> !bundle.equals(stopped))
                .map(InstalledBundle::nameOf)
                .toList();
        StringJoiner warning = new StringJoiner(" ");
        warning.add("Clients or the cluster depend on this bundle"
                + (dependents.isEmpty() ? "." : ", and so do " + names(dependents) + "."));
        if (registers(essential, IpcService.class)) {
            warning.add("Clients may be disconnected, and they cannot veto the stop."
                    + " Pacemaker then exits, and the node may be fenced.");
        }
        if (essential.stream()
                .anyMatch(bundle -> InstalledBundle.of(bundle).provides().contains("service mon"))) {
            warning.add("This also stops the watchdog service and resource monitoring.");
        }
        if (registers(essential, Sam.class)) {
            warning.add("Supervised applications may be stopped: " + names(applications(services)) + ".");
        }
        if (services.has(Sam.class)
                && Stream.of(Sam.class, Cpg.class, Quorum.class).anyMatch(type -> registers(essential, type))
                && services.query(Sam.class, Sam::applications).stream()
                        .anyMatch(status -> status.singleton() != null)) {
            warning.add("Singletons that run on this node stop, and move to another node.");
        }
        return Optional.of(warning.add(connectedClients(services)).toString());
    }

    private static boolean registers(List<Bundle> bundles, Class<?> service) {
        return bundles.stream().flatMap(Dependents::servicesOf).anyMatch(service.getName()::equals);
    }

    private static List<String> applications(NodeServices services) {
        return services.query(Sam.class, Sam::applications).stream()
                .map(ApplicationStatus::name)
                .toList();
    }

    /**
     * Lists the connected clients by name. Process ids are omitted, because the warning must still read the same when
     * the user confirms it.
     */
    private static String connectedClients(NodeServices services) {
        try {
            List<String> clients =
                    services.query(Cmap.class, cmap -> cmap.entries(CmapMap.STATS, "stats.ipcs.")).entrySet().stream()
                            .filter(entry -> entry.getKey().endsWith(".procname"))
                            .map(entry -> entry.getValue().toString())
                            .toList();
            return "Connected clients: " + names(clients) + ".";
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
