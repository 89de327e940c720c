package carousel.shell.internal.bundle;

import carousel.text.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Explains why Declarative Services components are not running. */
record ComponentDiagnosis(Bundles bundles, ServiceComponentRuntime runtime) {
    /** Returns one message per problem. A delayed component that waits for its first user has none. */
    List<String> problems(Bundle bundle) {
        return runtime.getComponentDescriptionDTOs(bundle).stream()
                .flatMap(component ->
                        reasons(component).stream().map(reason -> "Component " + component.name + " " + reason))
                .map(Printable::of)
                .distinct()
                .toList();
    }

    /** Returns one message for each component whose activation has failed. */
    List<String> failures(Bundle bundle) {
        return runtime.getComponentDescriptionDTOs(bundle).stream()
                .flatMap(component -> runtime.getComponentConfigurationDTOs(component).stream())
                .filter(instance -> instance.state == ComponentConfigurationDTO.FAILED_ACTIVATION)
                .map(instance -> "Component " + Printable.of(instance.description.name) + " failed to activate: "
                        + withoutFrames(instance.failure))
                .toList();
    }

    private List<String> reasons(ComponentDescriptionDTO component) {
        if (!runtime.isComponentEnabled(component)) {
            return List.of(
                    component.defaultEnabled
                            ? "is disabled. Run \"scr:enable\" with its name."
                            : "is disabled until its bundle enables it.");
        }
        String unconfigured = "waits for the configuration " + String.join(", ", component.configurationPid)
                + ". Create a .cfg file of that name in the settings directory.";
        Collection<ComponentConfigurationDTO> instances = runtime.getComponentConfigurationDTOs(component);
        if (instances.isEmpty() && "require".equals(component.configurationPolicy)) {
            return List.of(unconfigured);
        }
        List<String> reasons = new ArrayList<>();
        for (ComponentConfigurationDTO instance : instances) {
            switch (instance.state) {
                case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION -> reasons.add(unconfigured);
                case ComponentConfigurationDTO.FAILED_ACTIVATION ->
                    reasons.add("failed to activate: " + withoutFrames(instance.failure));
                case ComponentConfigurationDTO.UNSATISFIED_REFERENCE ->
                    Stream.of(instance.unsatisfiedReferences)
                            .forEach(reference -> reasons.add(waitsFor(component, reference)));
                case ComponentConfigurationDTO.SATISFIED -> {
                    // Felix records no failure if the class or its activate method is missing.
                    if (component.immediate) {
                        reasons.add(
                                "failed to activate, or is still activating. \"log:display OSGI\" shows the errors.");
                    }
                }
                default -> {}
            }
        }
        return reasons;
    }

    private String waitsFor(ComponentDescriptionDTO component, UnsatisfiedReferenceDTO reference) {
        String service = Stream.of(component.references)
                .filter(declared -> declared.name.equals(reference.name))
                .map(declared -> declared.interfaceName)
                .findFirst()
                .orElse(reference.name);
        String providers = bundles.all().stream()
                .filter(bundle -> declaresService(bundle, service))
                .map(bundle -> Bundles.name(bundle) + " (" + Bundles.state(bundle) + ")")
                .collect(Collectors.joining(" or "));
        return "waits for the service " + service + (reference.target == null ? "" : " " + reference.target)
                + (providers.isEmpty() ? "." : " from " + providers + ".");
    }

    /** Reads the manifest, because the component runtime does not know the components of a stopped bundle. */
    private static boolean declaresService(Bundle bundle, String service) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        return revision != null
                && revision.getDeclaredCapabilities("osgi.service").stream()
                        .anyMatch(capability ->
                                capability.getAttributes().get(Constants.OBJECTCLASS) instanceof List<?> names
                                        && names.contains(service));
    }

    /** Reduces a stack trace to its messages. */
    static String withoutFrames(String stackTrace) {
        return Printable.of(
                stackTrace.lines().filter(line -> !line.startsWith("\t")).collect(Collectors.joining("; ")));
    }
}
