package carousel.replacement;

import carousel.replacement.BundlePart.Kind;
import carousel.replacement.BundlePart.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Reads the state of a bundle's components from Declarative Services. */
record Components(BundleContext context, ServiceComponentRuntime runtime) {
    static final String HEADER = "Service-Component";

    /** The property of a component that is meant to run only in the distributions that have its services. */
    private static final String OPTIONAL = "carousel.optional";

    /** Returns one part for each instance of a component, and for each descriptor that the runtime could not read. */
    List<BundlePart> of(Bundle bundle) {
        Collection<ComponentDescriptionDTO> components = runtime.getComponentDescriptionDTOs(bundle);
        List<BundlePart> parts = new ArrayList<>(unreadDescriptors(bundle, components.size()));
        for (ComponentDescriptionDTO component : components) {
            Collection<ComponentConfigurationDTO> instances = runtime.getComponentConfigurationDTOs(component);
            if (!runtime.isComponentEnabled(component)) {
                parts.add(new BundlePart(Kind.COMPONENT, component.name, State.DISABLED, "", Set.of()));
            } else if (instances.isEmpty()) {
                parts.add(withoutInstance(bundle, component));
            } else {
                instances.forEach(instance -> parts.add(part(bundle, component, instance)));
            }
        }
        return parts;
    }

    /** The runtime only logs such a descriptor. A pattern in the header may match nothing, or other files. */
    private static List<BundlePart> unreadDescriptors(Bundle bundle, int componentCount) {
        List<String> files = Stream.of(
                        Objects.requireNonNullElse(bundle.getHeaders().get(HEADER), "")
                                .split(",", -1))
                .map(String::strip)
                .filter(file -> !file.isEmpty() && !file.contains("*"))
                .distinct()
                .toList();
        if (files.size() <= componentCount) {
            return List.of();
        }
        for (String file : files) {
            int slash = file.lastIndexOf('/');
            if (bundle.findEntries(file.substring(0, slash + 1), file.substring(slash + 1), false) == null) {
                return List.of(failed(file, "the manifest names this descriptor, but the jar lacks it"));
            }
        }
        return List.of(failed(String.join(" or ", files), "the descriptor is not valid; the log has the error"));
    }

    /** The runtime lists no instance of a factory until a user creates one, but a satisfied factory has a service. */
    private BundlePart withoutInstance(Bundle bundle, ComponentDescriptionDTO component) {
        if (component.factory != null && hasFactoryService(bundle, component)) {
            return working(component);
        }
        if (requiresConfiguration(component)) {
            return unconfigured(component);
        }
        if (component.factory == null) {
            return activating(component);
        }
        Set<String> requirements = working(component).requirements();
        String need = requirements.isEmpty() ? "a service" : "one of the services " + String.join(", ", requirements);
        return new BundlePart(Kind.COMPONENT, component.name, State.NEEDS_BUNDLE, need, requirements);
    }

    private static boolean hasFactoryService(Bundle bundle, ComponentDescriptionDTO component) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        return services != null
                && Stream.of(services)
                        .anyMatch(service ->
                                component.name.equals(service.getProperty(ComponentConstants.COMPONENT_NAME)));
    }

    private BundlePart part(Bundle bundle, ComponentDescriptionDTO component, ComponentConfigurationDTO instance) {
        if (instance.state == ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION) {
            return unconfigured(component);
        }
        if (instance.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE) {
            return component.properties.containsKey(OPTIONAL)
                    ? working(component)
                    : unsatisfied(component, instance.unsatisfiedReferences);
        }
        if (instance.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
            return failed(component.name, rootCause(String.valueOf(instance.failure)));
        }
        if (instance.state == ComponentConfigurationDTO.SATISFIED) {
            try {
                // A component whose class is missing stays in this state.
                bundle.loadClass(component.implementationClass);
            } catch (ClassNotFoundException | LinkageError e) {
                return failed(component.name, e.toString());
            }
            if (component.immediate) {
                return activating(component);
            }
        }
        return working(component);
    }

    private static BundlePart working(ComponentDescriptionDTO component) {
        Set<String> requirements = new TreeSet<>();
        if (requiresConfiguration(component)) {
            requirements.add(configuration(component));
        }
        Stream.of(component.references)
                .filter(reference -> reference.cardinality.startsWith("1"))
                .forEach(reference -> requirements.add(service(reference)));
        return new BundlePart(Kind.COMPONENT, component.name, State.WORKING, "", requirements);
    }

    private static String rootCause(String stackTrace) {
        return stackTrace
                .replaceFirst("(?s)^.*\nCaused by: ", "")
                .lines()
                .findFirst()
                .orElse("");
    }

    private static BundlePart failed(String name, String error) {
        return new BundlePart(Kind.COMPONENT, name, State.FAILED, error, Set.of());
    }

    private static BundlePart activating(ComponentDescriptionDTO component) {
        return new BundlePart(
                Kind.COMPONENT,
                component.name,
                State.ACTIVATING,
                "it has not become active; \"log:display OSGI\" shows the errors",
                Set.of());
    }

    private static boolean requiresConfiguration(ComponentDescriptionDTO component) {
        return "require".equals(component.configurationPolicy);
    }

    private static String configuration(ComponentDescriptionDTO component) {
        return "the configuration " + String.join(", ", component.configurationPid);
    }

    private static BundlePart unconfigured(ComponentDescriptionDTO component) {
        String need = configuration(component);
        return new BundlePart(Kind.COMPONENT, component.name, State.NEEDS_CONFIGURATION, need, Set.of(need));
    }

    private static String service(ReferenceDTO reference) {
        return reference.interfaceName + Objects.requireNonNullElse(reference.target, "");
    }

    private BundlePart unsatisfied(ComponentDescriptionDTO component, UnsatisfiedReferenceDTO[] missing) {
        Set<String> requirements = new TreeSet<>();
        List<String> needs = new ArrayList<>();
        for (UnsatisfiedReferenceDTO unsatisfied : missing) {
            for (ReferenceDTO declared : component.references) {
                if (declared.name.equals(unsatisfied.name)) {
                    requirements.add(service(declared));
                    needs.add("the service " + declared.interfaceName
                            + (unsatisfied.target == null ? "" : " " + unsatisfied.target)
                            + sources(declared.interfaceName));
                }
            }
        }
        return new BundlePart(
                Kind.COMPONENT,
                component.name,
                State.NEEDS_BUNDLE,
                needs.isEmpty() ? "a service" : String.join(" and ", needs),
                requirements);
    }

    /** Names the bundles that declare a service. The runtime does not know the components of a stopped bundle. */
    private String sources(String service) {
        String names = Stream.of(context.getBundles())
                .filter(bundle -> declares(bundle, service))
                .map(bundle -> bundle.getSymbolicName() + (bundle.getState() == Bundle.ACTIVE ? "" : " (not running)"))
                .collect(Collectors.joining(" or "));
        return names.isEmpty() ? "" : " from " + names;
    }

    private static boolean declares(Bundle bundle, String service) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        return revision != null
                && revision.getDeclaredCapabilities("osgi.service").stream()
                        .anyMatch(capability ->
                                capability.getAttributes().get(Constants.OBJECTCLASS) instanceof List<?> names
                                        && names.contains(service));
    }
}
