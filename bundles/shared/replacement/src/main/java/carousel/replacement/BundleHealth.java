package carousel.replacement;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.ProviderTrials;
import carousel.api.internal.ServiceAttachments;
import carousel.api.internal.ServiceAttachments.Attachment;
import carousel.api.internal.providers.ProviderStatus;
import carousel.api.internal.providers.ProviderUse;
import carousel.api.node.Node;
import carousel.api.service.ClusterService;
import carousel.api.transport.TransportProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Finds out whether a started bundle works. The framework calls it active even if its components have failed. */
final class BundleHealth {
    private static final Set<String> PROVIDER_TYPES = Set.of(
            TransportProvider.class.getName(), CryptoProvider.class.getName(), CompressionProvider.class.getName());

    /** A bundle may register its providers and services on a thread of its own, so it gets 3 s to take over. */
    private static final int TAKEOVER_POLLS = 30;

    private static final long POLL_MILLIS = 100;

    private static final long QUERY_SECONDS = 20;

    private final BundleContext context;

    BundleHealth(BundleContext context) {
        this.context = context;
    }

    static boolean hasProviders(Bundle bundle) {
        return registers(bundle, PROVIDER_TYPES);
    }

    private static boolean registers(Bundle bundle, Set<String> types) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        return services != null
                && Stream.of(services)
                        .flatMap(service -> Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS)))
                        .anyMatch(types::contains);
    }

    /** Returns the state of a bundle's components. It does not block. */
    BundleParts components(Bundle bundle) {
        if (bundle.getState() != Bundle.ACTIVE) {
            return BundleParts.NONE;
        }
        List<BundlePart> parts = new ArrayList<>();
        for (ServiceComponentRuntime runtime : services(ServiceComponentRuntime.class)) {
            parts.addAll(new Components(context, runtime).of(bundle));
        }
        return new BundleParts(
                parts,
                bundle.getHeaders().get(Constants.BUNDLE_ACTIVATOR) != null,
                bundle.getHeaders().get(Constants.EXPORT_PACKAGE) != null);
    }

    /** Returns the state of a bundle's components and of its cluster services, for which it queries the event loop. */
    BundleParts parts(Bundle bundle) throws InterruptedException {
        List<BundlePart> parts = new ArrayList<>();
        attachments(bundle).forEach(service -> parts.add(part(service)));
        BundleParts components = components(bundle);
        parts.addAll(components.parts());
        return new BundleParts(parts, components.hasActivator(), components.isLibrary());
    }

    private static BundlePart part(Attachment service) {
        BundlePart.State state = switch (service.state()) {
            case ATTACHED -> BundlePart.State.WORKING;
            case UNWANTED -> BundlePart.State.DISABLED;
            case WAITING -> BundlePart.State.NEEDS_BUNDLE;
            case FAILED -> BundlePart.State.FAILED;
        };
        Set<String> requirements = state == BundlePart.State.NEEDS_BUNDLE ? Set.of(service.detail()) : Set.of();
        return new BundlePart(BundlePart.Kind.SERVICE, service.name(), state, service.detail(), requirements);
    }

    /** Returns nothing while no node runs. A node that does not respond is no evidence that a service works. */
    List<Attachment> attachments(Bundle bundle) throws InterruptedException {
        if (registers(bundle, Set.of(ClusterService.class.getName()))) {
            for (Node node : services(Node.class)) {
                if (node instanceof ServiceAttachments attachments) {
                    try {
                        return attachments.attachmentsOf(bundle.getBundleId()).get(QUERY_SECONDS, TimeUnit.SECONDS);
                    } catch (TimeoutException e) {
                        String error = "the node's event loop has not responded within " + QUERY_SECONDS + " s";
                        return List.of(new Attachment(
                                String.valueOf(bundle.getSymbolicName()), -1, ServiceAttachments.State.FAILED, error));
                    } catch (ExecutionException e) {
                        return List.of();
                    }
                }
            }
        }
        return List.of();
    }

    /**
     * Returns why a started bundle does not work, or does not provide what its earlier version did.
     *
     * @param earlier the parts of the earlier version, whose failures are excused
     */
    Optional<String> partFailure(Bundle bundle, BundleParts earlier) throws InterruptedException {
        for (int poll = 0; ; poll++) {
            BundleParts now = parts(bundle);
            Optional<String> conflict = now.idConflictSince(earlier);
            if (conflict.isPresent()) {
                return conflict;
            }
            Optional<String> failure = now.failureSince(earlier);
            boolean isFinal = failure.isPresent() && now.has(BundlePart.State.FAILED);
            Optional<String> reason = failure.or(() -> now.lossSince(earlier));
            if (reason.isEmpty() || isFinal || poll == TAKEOVER_POLLS) {
                return reason;
            }
            Thread.sleep(POLL_MILLIS);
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
