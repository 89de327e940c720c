package carousel.shell.internal.view;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.providers.ProviderStatus;
import carousel.api.internal.providers.ProviderUse;
import carousel.api.service.ClusterService;
import carousel.api.transport.TransportProvider;
import carousel.common.lifecycle.TimedCall;
import carousel.shell.internal.bundle.Bundles;
import carousel.shell.internal.view.Provider.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The framework that this bundle runs in. */
public final class OsgiFramework {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final BundleContext context;

    public OsgiFramework(BundleContext context) {
        this.context = context;
    }

    /** Returns the providers of all installed bundles, sorted by kind and name. */
    public List<Provider> providers() {
        List<Provider> found = new ArrayList<>();
        services(Kind.TRANSPORT, TransportProvider.class, TransportProvider::name, found);
        services(Kind.COMPRESSION, CompressionProvider.class, CompressionProvider::model, found);
        services(Kind.CRYPTO, CryptoProvider.class, CryptoProvider::model, found);
        services(Kind.SERVICE, ClusterService.class, ClusterService::name, found);
        for (Bundle bundle : context.getBundles()) {
            unregistered(Kind.TRANSPORT, "name", bundle, found);
            unregistered(Kind.COMPRESSION, "model", bundle, found);
            unregistered(Kind.CRYPTO, "model", bundle, found);
            unregistered(Kind.SERVICE, "name", bundle, found);
        }
        found.sort(Comparator.comparing(Provider::kind)
                .thenComparing(Provider::name)
                .thenComparingLong(Provider::bundleId));
        return found;
    }

    /**
     * Returns the cluster services of all installed bundles, sorted by id and then registration order. Unregistered
     * services have no id and come last, sorted by name.
     */
    public List<InstalledService> clusterServices() {
        List<InstalledService> found = new ArrayList<>();
        each(
                ClusterService.class,
                (service, bundle) -> found.add(new InstalledService(
                        service.id(),
                        service.name(),
                        service.description(),
                        symbolicName(bundle),
                        bundle.getVersion().toString(),
                        bundle.getBundleId(),
                        true)));
        found.sort(Comparator.comparingInt(InstalledService::id));
        List<Provider> inactive = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            if (found.stream().noneMatch(service -> service.bundleId() == bundle.getBundleId())) {
                unregistered(Kind.SERVICE, "name", bundle, inactive);
            }
        }
        inactive.stream()
                .sorted(Comparator.comparing(Provider::name).thenComparingLong(Provider::bundleId))
                .map(provider -> new InstalledService(
                        InstalledService.UNKNOWN,
                        provider.name(),
                        "",
                        provider.bundle(),
                        provider.version(),
                        provider.bundleId(),
                        false))
                .forEach(found::add);
        return found;
    }

    /** Returns the link manager's report of the providers that it uses. It is empty if there is no link manager. */
    List<ProviderStatus> chosenProviders() {
        List<ProviderStatus> chosen = new ArrayList<>();
        each(ProviderUse.class, (use, bundle) -> chosen.addAll(use.providerStatuses()));
        return chosen;
    }

    private <T> void services(Kind kind, Class<T> type, Function<T, String> name, List<Provider> found) {
        each(type, (service, bundle) -> found.add(provider(kind, name.apply(service), bundle, true)));
    }

    /** Visits every registered service of a type with its bundle, in registration order. */
    private <T> void each(Class<T> type, BiConsumer<T, Bundle> action) {
        // Getting a service activates its component if that is delayed or has failed.
        TimedCall call = TimedCall.start(context, null);
        try (call) {
            List<ServiceReference<T>> references = new ArrayList<>(context.getServiceReferences(type, null));
            references.sort(Comparator.comparing(reference -> (Long) reference.getProperty(Constants.SERVICE_ID)));
            for (ServiceReference<T> reference : references) {
                T service = context.getService(reference);
                Bundle bundle = reference.getBundle();
                try {
                    if (service != null && bundle != null) {
                        action.accept(service, bundle);
                    }
                } catch (RuntimeException | LinkageError e) {
                    // One faulty service must not hide the others. The node reports it as a problem.
                    LOG.debug("The service {} cannot be listed", reference, e);
                } finally {
                    context.ungetService(reference);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("The framework rejected a service query without a filter.", e);
        }
    }

    /**
     * Adds the providers that a bundle declares but has not registered, because it is stopped or its component is
     * unsatisfied.
     */
    private static void unregistered(Kind kind, String attribute, Bundle bundle, List<Provider> found) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (revision == null) {
            return;
        }
        revision.getDeclaredCapabilities(kind.namespace()).stream()
                .map(capability -> capability.getAttributes().get(attribute))
                .filter(Objects::nonNull)
                .map(Object::toString)
                .filter(name -> found.stream()
                        .noneMatch(provider -> provider.kind() == kind
                                && provider.bundleId() == bundle.getBundleId()
                                && provider.name().equals(name)))
                .forEach(name -> found.add(provider(kind, name, bundle, false)));
    }

    private static Provider provider(Kind kind, String name, Bundle bundle, boolean registered) {
        return new Provider(
                kind,
                name,
                symbolicName(bundle),
                bundle.getVersion().toString(),
                bundle.getBundleId(),
                state(bundle.getState()),
                registered);
    }

    /**
     * Returns the bundles that are not part of the distribution, sorted by id. The launcher installs the distribution's
     * bundles with a {@code reference:} location, which tells them apart.
     */
    public List<DeployedBundle> deployed() {
        return Stream.of(context.getBundles())
                .filter(bundle -> bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID
                        && !bundle.getLocation().startsWith("reference:"))
                .map(bundle -> new DeployedBundle(
                        symbolicName(bundle),
                        bundle.getVersion().toString(),
                        bundle.getBundleId(),
                        state(bundle.getState()),
                        Instant.ofEpochMilli(bundle.getLastModified()),
                        bundle.getLocation(),
                        new Bundles(context).needs(bundle)))
                .toList();
    }

    public List<String> bundleNames() {
        return Stream.of(context.getBundles())
                .map(OsgiFramework::symbolicName)
                .distinct()
                .sorted()
                .toList();
    }

    private static String symbolicName(Bundle bundle) {
        String name = bundle.getSymbolicName();
        return name == null ? bundle.getLocation() : name;
    }

    private static String state(int state) {
        return switch (state) {
            case Bundle.ACTIVE -> "active";
            case Bundle.STARTING -> "starting";
            case Bundle.STOPPING -> "stopping";
            case Bundle.RESOLVED -> "resolved";
            case Bundle.INSTALLED -> "installed";
            default -> "uninstalled";
        };
    }
}
