package carousel.shell.internal.bundle;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.ipc.IpcService;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Names the C clients that lose their connections when bundles stop, before a command stops those bundles. */
record ClientWarning(Bundles bundles, Services services) {
    private static final String STATISTICS_PREFIX = "stats.ipcs.";

    /** Matches the key with a connection's process name. The groups are the service id and the process id. */
    private static final Pattern PROCESS_NAME =
            Pattern.compile("stats\\.ipcs\\.service(\\d+)\\.(\\d+)\\.[^.]+\\.procname");

    private static final int MAX_NAMES = 20;
    private static final long TIMEOUT_SECONDS = 5;

    /**
     * Prints the warning, if there is one. The interactive shell then asks its user. Scripts continue, even on a
     * terminal.
     *
     * @throws CommandFailure if the user declines
     */
    void announce(Invocation call, Collection<Bundle> stopped) throws CommandFailure, InterruptedException {
        Optional<String> warning = of(stopped);
        if (warning.isPresent()) {
            ToolOutput.ofCommand().error("Warning: " + warning.get());
            Caller caller = new Caller(call.session()::get);
            if (caller.isInteractiveShell() && !caller.confirm("Continue?")) {
                throw new CommandFailure("Nothing was changed.");
            }
        }
    }

    /** Returns the warning. The check calls other bundles' services, whose failure must not prevent their stop. */
    Optional<String> of(Collection<Bundle> stopped) throws InterruptedException {
        try {
            return findClients(stopped);
        } catch (ExecutionException | TimeoutException | RuntimeException | LinkageError e) {
            return Optional.of(
                    "This may disconnect C clients. The node cannot list them: " + Printable.of(e.toString()));
        }
    }

    private Optional<String> findClients(Collection<Bundle> stopped)
            throws InterruptedException, ExecutionException, TimeoutException {
        Optional<ServiceComponentRuntime> runtime = services.find(ServiceComponentRuntime.class);
        Optional<ServiceReference<StatisticsSource>> server = registered(StatisticsSource.class).stream()
                .filter(source -> service(source)
                        .filter(statistics -> statistics.prefix().equals(STATISTICS_PREFIX))
                        .isPresent())
                .findAny();
        if (runtime.isEmpty() || server.isEmpty()) {
            return Optional.empty();
        }
        LostServices lost = new LostServices(bundles, runtime.get(), stopped);
        Set<Integer> closedServiceIds = new HashSet<>();
        for (ServiceReference<IpcService> reference : registered(IpcService.class)) {
            if (lost.contains(server.get()) || lost.contains(reference)) {
                service(reference).ifPresent(service -> closedServiceIds.add(service.id()));
            }
        }
        Optional<StatisticsSource> statistics = service(server.get());
        if (closedServiceIds.isEmpty() || statistics.isEmpty()) {
            return Optional.empty();
        }
        return describe(
                statistics.get().read().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                closedServiceIds::contains);
    }

    /** Returns the warning for the IPC server's statistics, or nothing if no client uses a service that closes. */
    static Optional<String> describe(Map<String, CmapValue> statistics, IntPredicate isClosed) {
        SortedSet<String> clients = new TreeSet<>();
        statistics.forEach((key, value) -> {
            Matcher connection = PROCESS_NAME.matcher(key);
            if (connection.matches() && isClosed.test(Integer.parseInt(connection.group(1)))) {
                clients.add((Printable.of(value.toString()) + " (PID " + connection.group(2) + ")").strip());
            }
        });
        if (clients.isEmpty()) {
            return Optional.empty();
        }
        boolean hasPacemaker = clients.stream().anyMatch(client -> client.startsWith("pacemaker"));
        return Optional.of("This disconnects these C clients: "
                + clients.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (clients.size() > MAX_NAMES ? " and " + (clients.size() - MAX_NAMES) + " more." : ".")
                + (hasPacemaker ? " Pacemaker then exits, and the node may be fenced." : ""));
    }

    private <T> List<ServiceReference<T>> registered(Class<T> type) {
        try {
            return List.copyOf(bundles.context().getServiceReferences(type, null));
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("There is no filter.", e);
        }
    }

    /** The framework releases the service when it is unregistered, or when this bundle stops. */
    private <T> Optional<T> service(ServiceReference<T> reference) {
        return Optional.ofNullable(bundles.context().getService(reference));
    }
}
