package carousel.replacement.prediction;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.dto.ServiceReferenceDTO;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;

/** Predicts which services are unregistered when bundles stop, including those of the components that need them. */
final class LostServices {
    private static final String SCR = "org.apache.felix.scr";

    private final Set<Long> ids = new HashSet<>();

    LostServices(BundleContext context, Optional<ServiceComponentRuntime> runtime, Collection<Bundle> stopped) {
        boolean stopsAllComponents = stopped.stream()
                .anyMatch(bundle ->
                        bundle.getBundleId() == Constants.SYSTEM_BUNDLE_ID || SCR.equals(bundle.getSymbolicName()));
        for (Bundle bundle : stopsAllComponents ? List.of(context.getBundles()) : stopped) {
            addServicesOf(bundle, service -> true);
        }
        runtime.ifPresent(components -> addDependentServices(context, components));
    }

    private void addDependentServices(BundleContext context, ServiceComponentRuntime runtime) {
        int countBefore;
        do {
            countBefore = ids.size();
            for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs()) {
                for (ComponentConfigurationDTO instance : runtime.getComponentConfigurationDTOs(component)) {
                    Bundle owner = context.getBundle(component.bundle.id);
                    if (owner != null && isDeactivated(component, instance)) {
                        addServicesOf(owner, service -> mayBelongTo(service, instance));
                    }
                }
            }
        } while (ids.size() > countBefore);
    }

    boolean contains(ServiceReference<?> service) {
        return ids.contains((Long) service.getProperty(Constants.SERVICE_ID));
    }

    private void addServicesOf(Bundle bundle, Predicate<ServiceReference<?>> selected) {
        ServiceReference<?>[] registered = bundle.getRegisteredServices();
        if (registered != null) {
            Stream.of(registered)
                    .filter(selected)
                    .forEach(service -> ids.add((Long) service.getProperty(Constants.SERVICE_ID)));
        }
    }

    /** A service that code has registered names no component, so it can belong to any component of its bundle. */
    private static boolean mayBelongTo(ServiceReference<?> service, ComponentConfigurationDTO instance) {
        return !(service.getProperty(ComponentConstants.COMPONENT_ID) instanceof Long id) || id == instance.id;
    }

    private boolean isDeactivated(ComponentDescriptionDTO component, ComponentConfigurationDTO instance) {
        return Stream.of(component.references)
                .anyMatch(reference -> Stream.of(instance.satisfiedReferences)
                        .filter(satisfied -> satisfied.name.equals(reference.name))
                        .anyMatch(satisfied -> isBroken(reference, satisfied.boundServices)));
    }

    private boolean isBroken(ReferenceDTO reference, ServiceReferenceDTO[] bound) {
        long lost = Stream.of(bound).filter(service -> ids.contains(service.id)).count();
        boolean isMandatory = reference.cardinality.startsWith("1");
        return lost > 0 && (reference.policy.equals("static") || (isMandatory && lost == bound.length));
    }
}
