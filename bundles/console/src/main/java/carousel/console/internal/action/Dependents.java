package carousel.console.internal.action;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.SatisfiedReferenceDTO;

/**
 * A snapshot of which active bundles need which others, through an imported package or a mandatory service reference.
 */
final class Dependents {
    /** Maps a bundle id to the ids of the bundles that depend on it directly. */
    private final Map<Long, Set<Long>> direct = new HashMap<>();

    private final BundleContext context;

    Dependents(BundleContext context, ServiceComponentRuntime components) {
        this.context = context;
        for (Bundle bundle : context.getBundles()) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            if (bundle.getState() == Bundle.ACTIVE && wiring != null) {
                for (BundleWire wire : wiring.getRequiredWires(null)) {
                    add(wire.getProviderWiring().getBundle().getBundleId(), bundle.getBundleId());
                }
            }
        }
        for (ComponentDescriptionDTO component : components.getComponentDescriptionDTOs()) {
            for (ComponentConfigurationDTO instance : components.getComponentConfigurationDTOs(component)) {
                addMandatoryReferences(component, instance);
            }
        }
    }

    private void addMandatoryReferences(ComponentDescriptionDTO component, ComponentConfigurationDTO instance) {
        List<String> mandatory = Stream.of(component.references)
                .filter(reference -> reference.cardinality.startsWith("1"))
                .map(reference -> reference.name)
                .toList();
        for (SatisfiedReferenceDTO reference : instance.satisfiedReferences) {
            if (mandatory.contains(reference.name)) {
                Stream.of(reference.boundServices).forEach(service -> add(service.bundle, component.bundle.id));
            }
        }
    }

    private void add(long providerId, long dependentId) {
        direct.computeIfAbsent(providerId, id -> new HashSet<>()).add(dependentId);
    }

    /** Returns the bundle itself and all bundles that need it, directly or indirectly. */
    List<Bundle> affectedBy(Bundle bundle) {
        Set<Long> found = new HashSet<>();
        Deque<Long> pending = new ArrayDeque<>(List.of(bundle.getBundleId()));
        while (!pending.isEmpty()) {
            Long id = pending.remove();
            if (found.add(id)) {
                pending.addAll(direct.getOrDefault(id, Set.of()));
            }
        }
        return Stream.of(context.getBundles())
                .filter(other -> found.contains(other.getBundleId()))
                .toList();
    }

    /** Returns the interface names of the services that a bundle has registered. */
    static Stream<String> servicesOf(Bundle bundle) {
        ServiceReference<?>[] registered = bundle.getRegisteredServices();
        return registered == null
                ? Stream.empty()
                : Arrays.stream(registered)
                        .flatMap(service -> Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS)));
    }
}
