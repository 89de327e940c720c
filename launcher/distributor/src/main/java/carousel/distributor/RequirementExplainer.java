package carousel.distributor;

import aQute.bnd.osgi.resource.ResourceUtils;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.osgi.resource.Capability;
import org.osgi.resource.Requirement;
import org.osgi.resource.Resource;

/**
 * Explains which requirements the repository's bundles cannot satisfy. This is not a full resolver. It searches the
 * transitive dependencies for a requirement without any provider, which is the cause of almost every failed resolution.
 */
final class RequirementExplainer {
    private static final String IDENTITY = "osgi.identity";
    private static final String PACKAGE = "osgi.wiring.package";

    /** The namespaces that the framework and the JVM provide. */
    private static final Set<String> FRAMEWORK_NAMESPACES = Set.of("osgi.ee", "osgi.native");

    private final List<Resource> bundles;
    private final List<Capability> given;
    private final String origin;
    private final Set<String> jdkPackages = new HashSet<>();
    private final Map<Resource, String> unusableReasons = new HashMap<>();

    /**
     * Creates an explainer.
     *
     * @param given the capabilities that are available without any bundle
     * @param origin the place that lists the bundles, for the messages
     */
    RequirementExplainer(List<Resource> bundles, List<Capability> given, String origin) {
        this.origin = origin;
        this.bundles = bundles;
        this.given = given;
        for (Module module : ModuleLayer.boot().modules()) {
            module.getDescriptor().exports().forEach(export -> jdkPackages.add(export.source()));
        }
    }

    /** Returns a message that explains why a requirement cannot be satisfied, or null if it can. */
    @Nullable
    String missing(Requirement requirement) {
        return missing(requirement, new HashSet<>());
    }

    private @Nullable String missing(Requirement requirement, Set<Resource> visited) {
        if (isGiven(requirement)) {
            return null;
        }
        List<Resource> providers = bundles.stream()
                .filter(bundle -> ResourceUtils.matches(requirement, bundle))
                .toList();
        if (providers.isEmpty()) {
            return noProviderMessage(requirement);
        }
        String reason = null;
        for (Resource provider : providers) {
            reason = whyUnusable(provider, visited);
            if (reason == null) {
                return null;
            }
        }
        return reason == null ? null : describe(requirement) + " is offered by " + names(providers) + ", but " + reason;
    }

    /** Returns why a bundle cannot be used, or null if it can. A dependency cycle is not an error. */
    private @Nullable String whyUnusable(Resource bundle, Set<Resource> visited) {
        String known = unusableReasons.get(bundle);
        if (known != null) {
            return known;
        }
        if (!visited.add(bundle)) {
            return null;
        }
        for (Requirement requirement : bundle.getRequirements(null)) {
            if ("optional".equals(requirement.getDirectives().get("resolution"))
                    || "dynamic".equals(requirement.getDirectives().get("resolution"))) {
                continue;
            }
            String reason = missing(requirement, visited);
            if (reason != null) {
                String message = ResourceUtils.getIdentity(bundle) + " cannot be used: " + reason;
                unusableReasons.put(bundle, message);
                return message;
            }
        }
        return null;
    }

    private boolean isGiven(Requirement requirement) {
        if (FRAMEWORK_NAMESPACES.contains(requirement.getNamespace())) {
            return true;
        }
        Map<String, String> visited = values(requirement);
        return (requirement.getNamespace().equals(PACKAGE) && jdkPackages.contains(visited.getOrDefault(PACKAGE, "")))
                || given.stream().anyMatch(capability -> ResourceUtils.matches(requirement, capability));
    }

    private String noProviderMessage(Requirement requirement) {
        String namespace = requirement.getNamespace();
        if (namespace.equals(IDENTITY)) {
            String name = values(requirement).getOrDefault(IDENTITY, "");
            return "there is no bundle " + name + " in " + origin + similarBundlesHint(name);
        }
        if (namespace.equals(PACKAGE)) {
            return describe(requirement) + " is exported by no bundle";
        }
        Set<String> offered = new TreeSet<>();
        for (Resource bundle : bundles) {
            for (Capability capability : bundle.getCapabilities(namespace)) {
                offered.add(valueOf(capability));
            }
        }
        if (offered.isEmpty()) {
            return "no bundle offers the namespace " + namespace + "; known namespaces: "
                    + String.join(", ", namespaces());
        }
        return describe(requirement) + " is required, but no bundle offers it; available: "
                + String.join(", ", offered);
    }

    private String similarBundlesHint(String name) {
        String last = name.substring(name.lastIndexOf('.') + 1);
        List<String> similar = bundles.stream()
                .map(ResourceUtils::getIdentity)
                .filter(identity -> !last.isEmpty() && identity.contains(last))
                .sorted()
                .toList();
        return similar.isEmpty() ? "" : "; similar bundles: " + String.join(", ", similar);
    }

    /** Returns the {@code carousel.*} namespaces, from which a distribution selects its features. */
    Set<String> namespaces() {
        Set<String> namespaces = new TreeSet<>();
        for (Resource bundle : bundles) {
            for (Capability capability : bundle.getCapabilities(null)) {
                if (capability.getNamespace().startsWith("carousel.")) {
                    namespaces.add(capability.getNamespace());
                }
            }
        }
        return namespaces;
    }

    private static String names(Collection<Resource> resources) {
        return String.join(
                " and ",
                resources.stream().map(ResourceUtils::getIdentity).sorted().toList());
    }

    /**
     * Returns the attribute that identifies a capability, such as {@code name} or {@code model}, or else all
     * attributes.
     */
    private static String valueOf(Capability capability) {
        for (String key : List.of("name", "model", capability.getNamespace())) {
            Object value = capability.getAttributes().get(key);
            if (value != null) {
                return value.toString();
            }
        }
        return new TreeMap<>(capability.getAttributes()).toString();
    }

    /** Formats a requirement for a message, for example {@code carousel.transport;name=quic}. */
    static String describe(Requirement requirement) {
        Map<String, String> values = values(requirement);
        String name = values.get(requirement.getNamespace());
        if (requirement.getNamespace().equals(PACKAGE) && name != null) {
            return "package " + name;
        }
        if (requirement.getNamespace().equals(IDENTITY) && name != null) {
            return "bundle " + name;
        }
        StringBuilder text = new StringBuilder(requirement.getNamespace());
        values.forEach((key, value) -> text.append(';').append(key).append('=').append(value));
        return text.toString();
    }

    /** Returns the equality comparisons in a requirement's filter. */
    private static Map<String, String> values(Requirement requirement) {
        Map<String, String> values = new TreeMap<>();
        String filter = requirement.getDirectives().getOrDefault("filter", "");
        for (String part : filter.split("[()&|]", -1)) {
            int equals = part.indexOf('=');
            if (equals > 0 && "<>~!".indexOf(part.charAt(equals - 1)) < 0) {
                values.put(part.substring(0, equals), part.substring(equals + 1));
            }
        }
        return values;
    }
}
