package carousel.replacement;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.ProviderTrials;
import carousel.api.providers.ProviderStatus;
import carousel.api.providers.ProviderUse;
import carousel.api.transport.TransportProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Finds out whether a started bundle works. The framework calls it active even if its components have failed. */
final class BundleHealth {
    private static final Set<String> PROVIDER_TYPES = Set.of(
            TransportProvider.class.getName(), CryptoProvider.class.getName(), CompressionProvider.class.getName());

    /** A bundle may register its providers on a thread of its own, so it gets 3 s to take over. */
    private static final int TAKEOVER_POLLS = 30;

    private static final long POLL_MILLIS = 100;

    private final BundleContext context;

    BundleHealth(BundleContext context) {
        this.context = context;
    }

    static boolean hasProviders(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        return services != null
                && Stream.of(services)
                        .flatMap(service -> Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS)))
                        .anyMatch(PROVIDER_TYPES::contains);
    }

    /** Returns the errors of the failed components by their names. */
    Map<String, String> componentFailures(Bundle bundle) {
        Map<String, String> failures = new TreeMap<>();
        for (ServiceComponentRuntime runtime : services(ServiceComponentRuntime.class)) {
            for (ComponentDescriptionDTO description : runtime.getComponentDescriptionDTOs(bundle)) {
                for (ComponentConfigurationDTO component : runtime.getComponentConfigurationDTOs(description)) {
                    cause(bundle, component)
                            .ifPresent(cause -> failures.put(
                                    description.name, "its component " + description.name + " failed: " + cause));
                }
            }
        }
        return failures;
    }

    private static Optional<String> cause(Bundle bundle, ComponentConfigurationDTO component) {
        if (component.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
            return String.valueOf(component.failure)
                    .replaceFirst("(?s)^.*\nCaused by: ", "")
                    .lines()
                    .findFirst();
        }
        try {
            // A component whose class is missing stays in this state.
            if (component.state == ComponentConfigurationDTO.SATISFIED) {
                bundle.loadClass(component.description.implementationClass);
            }
            return Optional.empty();
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.of(e.toString());
        }
    }

    /** Waits until the links have tried a bundle's providers, and returns why one was dropped. */
    Optional<String> providerFailure(Bundle bundle) throws InterruptedException {
        List<ProviderTrials> links = services(ProviderTrials.class);
        return links.isEmpty() || !hasProviders(bundle)
                ? Optional.empty()
                : links.get(0).awaitFailure(bundle.getBundleId()).map(cause -> "its provider failed: " + cause);
    }

    /** Returns why a bundle's providers have not taken over from those of its earlier versions. */
    Optional<String> takeoverFailure(Bundle bundle, List<Bundle> predecessors) throws InterruptedException {
        for (int poll = 0; ; poll++) {
            Optional<String> failure = providerFailure(bundle);
            Optional<ProviderStatus> kept = services(ProviderUse.class).stream()
                    .flatMap(use -> use.providerStatuses().stream())
                    .filter(ProviderStatus::isInUse)
                    .filter(status -> predecessors.stream().anyMatch(other -> other.getBundleId() == status.bundleId()))
                    .findFirst();
            if (failure.isPresent() || kept.isEmpty()) {
                return failure;
            }
            if (poll == TAKEOVER_POLLS) {
                return Optional.of("it does not provide " + kept.get().name() + " with the node's settings");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Looks services up for each use, because the replaced bundle may be theirs. All of them are singletons. */
    private <T> List<T> services(Class<T> type) {
        List<T> found = new ArrayList<>();
        try {
            ServiceReference<?>[] references = context.getAllServiceReferences(type.getName(), null);
            for (ServiceReference<?> reference : references == null ? new ServiceReference<?>[0] : references) {
                Object service = context.getService(reference);
                context.ungetService(reference);
                if (type.isInstance(service)) {
                    found.add(type.cast(service));
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("The framework rejected a service query without a filter.", e);
        }
        return found;
    }
}
