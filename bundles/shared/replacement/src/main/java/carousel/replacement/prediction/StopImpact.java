package carousel.replacement.prediction;

import carousel.api.cmap.StatisticsSource;
import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.ProviderLosses;
import carousel.api.internal.ProviderTrials;
import carousel.api.ipc.IpcService;
import carousel.api.transport.TransportProvider;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Predicts what breaks when bundles stop: services, the connections of C clients, and the links. A bundle that only
 * imports their packages keeps running. The queries call services of other bundles, and block for up to 5 seconds.
 */
public final class StopImpact {
    private static final String IPC_STATISTICS_PREFIX = "stats.ipcs.";
    private static final long TIMEOUT_SECONDS = 5;

    private final BundleContext context;
    private final LostServices lost;

    public StopImpact(BundleContext context, Collection<Bundle> stopped) {
        this.context = context;
        lost = new LostServices(context, first(ServiceComponentRuntime.class), stopped);
    }

    /** Returns bundles together with their spare copies, which are uninstalled with them. */
    public static List<Bundle> withSpares(BundleContext context, Collection<Bundle> bundles) {
        List<Bundle> all = new ArrayList<>(bundles);
        for (Bundle bundle : bundles) {
            Optional.ofNullable(context.getBundle(ProviderTrials.SPARE_SCHEME + bundle.getBundleId()))
                    .ifPresent(all::add);
        }
        return all;
    }

    /** Returns the bundles whose services of a type are unregistered. */
    public Set<Bundle> bundlesLosing(Class<?> service) {
        return registered(service).stream()
                .filter(lost::contains)
                .map(ServiceReference::getBundle)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** Returns what the node would lose and needs to reach its peers, such as "its last link to node 2". */
    public Optional<String> lostConnectivity() throws InterruptedException, ExecutionException, TimeoutException {
        Set<Long> bundleIds = Stream.of(TransportProvider.class, CryptoProvider.class, CompressionProvider.class)
                .flatMap(type -> bundlesLosing(type).stream())
                .map(Bundle::getBundleId)
                .collect(Collectors.toSet());
        Optional<ProviderLosses> links = bundleIds.isEmpty() ? Optional.empty() : first(ProviderLosses.class);
        List<String> losses = links.isEmpty() ? List.of() : await(links.get().lossesWithout(bundleIds));
        return losses.isEmpty() ? Optional.empty() : Optional.of(String.join(" and ", losses));
    }

    /** Returns the ids of the IPC services whose clients are disconnected, including any that connect meanwhile. */
    public Set<Integer> closedIpcServices() {
        Set<Integer> ids = new HashSet<>();
        ipcServer().ifPresent(server -> {
            for (ServiceReference<IpcService> reference : registered(IpcService.class)) {
                if (lost.contains(server) || lost.contains(reference)) {
                    service(reference).ifPresent(service -> ids.add(service.id()));
                }
            }
        });
        return ids;
    }

    /** Returns the C clients that are disconnected, once for each of their connections. */
    public List<ConnectedClient> disconnectedClients()
            throws InterruptedException, ExecutionException, TimeoutException {
        Set<Integer> closed = closedIpcServices();
        Optional<StatisticsSource> statistics = ipcServer().flatMap(this::service);
        return closed.isEmpty() || statistics.isEmpty()
                ? List.of()
                : ConnectedClient.of(await(statistics.get().read()), closed::contains);
    }

    private Optional<ServiceReference<StatisticsSource>> ipcServer() {
        return registered(StatisticsSource.class).stream()
                .filter(source -> service(source)
                        .filter(statistics -> statistics.prefix().equals(IPC_STATISTICS_PREFIX))
                        .isPresent())
                .findAny();
    }

    private static <T> T await(CompletionStage<T> result)
            throws InterruptedException, ExecutionException, TimeoutException {
        return result.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private <T> Optional<T> first(Class<T> type) {
        return Optional.ofNullable(context.getServiceReference(type)).flatMap(this::service);
    }

    private <T> List<ServiceReference<T>> registered(Class<T> type) {
        try {
            return List.copyOf(context.getServiceReferences(type, null));
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("There is no filter.", e);
        }
    }

    /** The framework releases the service when it is unregistered, or when the calling bundle stops. */
    private <T> Optional<T> service(ServiceReference<T> reference) {
        return Optional.ofNullable(context.getService(reference));
    }
}
