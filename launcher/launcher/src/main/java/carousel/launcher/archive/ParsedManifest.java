package carousel.launcher.archive;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.felix.framework.BundleRevisionImpl;
import org.apache.felix.framework.capabilityset.SimpleFilter;
import org.apache.felix.framework.util.StringMap;
import org.apache.felix.framework.wiring.BundleCapabilityImpl;
import org.apache.felix.framework.wiring.BundleRequirementImpl;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;

/** The headers, capabilities and requirements that Felix has derived from the manifest of one bundle. */
@SuppressWarnings("unchecked") // The casts reverse what values() has stored.
final class ParsedManifest {
    /**
     * The headers that Felix does not get while it creates the revision. Their only effect at that time is on the
     * capabilities and requirements.
     */
    private static final List<String> WITHHELD = List.of(
            Constants.IMPORT_PACKAGE,
            Constants.DYNAMICIMPORT_PACKAGE,
            Constants.EXPORT_PACKAGE,
            Constants.REQUIRE_CAPABILITY,
            Constants.PROVIDE_CAPABILITY,
            "Multi-Release");

    private final Map<String, Object> basicHeaders;
    private final Map<String, Object> withheldHeaders;
    private final List<List<?>> capabilities;
    private final List<List<?>> requirements;

    /** @param values the result of {@link #values} */
    ParsedManifest(List<?> values) {
        basicHeaders = (Map<String, Object>) values.get(0);
        withheldHeaders = (Map<String, Object>) values.get(1);
        capabilities = (List<List<?>>) values.get(2);
        requirements = (List<List<?>>) values.get(3);
    }

    /** Returns the parsed manifest of a revision as values for a {@link ValueTable}. */
    static List<?> values(BundleRevisionImpl revision) {
        Map<String, Object> basic = new HashMap<>();
        Map<String, Object> withheld = new HashMap<>();
        revision.getHeaders()
                .forEach((name, value) ->
                        (WITHHELD.stream().anyMatch(name::equalsIgnoreCase) ? withheld : basic).put(name, value));
        List<List<?>> capabilities = new ArrayList<>();
        for (BundleCapability capability : revision.getDeclaredCapabilities(null)) {
            capabilities.add(
                    List.of(capability.getNamespace(), capability.getDirectives(), capability.getAttributes()));
        }
        List<List<?>> requirements = new ArrayList<>();
        for (BundleRequirement requirement : revision.getDeclaredRequirements(null)) {
            requirements.add(List.of(
                    requirement.getNamespace(),
                    requirement.getDirectives(),
                    requirement.getAttributes(),
                    ((BundleRequirementImpl) requirement).getFilter()));
        }
        return List.of(basic, withheld, capabilities, requirements);
    }

    /** Returns the headers from which Felix creates the revision. */
    Map<String, Object> basicHeaders() {
        return new StringMap(basicHeaders);
    }

    /** Makes a revision that was created from {@link #basicHeaders} equal to one from the whole manifest. */
    void complete(BundleRevisionImpl revision) {
        revision.getHeaders().putAll(withheldHeaders);
        // The capabilities from the basic headers come first. They stay, because the resolver has indexed them.
        List<BundleCapability> declaredCapabilities = revision.getDeclaredCapabilities(null);
        for (int i = declaredCapabilities.size(); i < capabilities.size(); i++) {
            List<?> parts = capabilities.get(i);
            Map<String, String> directives = (Map<String, String>) parts.get(1);
            Map<String, Object> attributes = (Map<String, Object>) parts.get(2);
            declaredCapabilities.add(new BundleCapabilityImpl(revision, (String) parts.get(0), directives, attributes));
        }
        List<BundleRequirement> declaredRequirements = revision.getDeclaredRequirements(null);
        declaredRequirements.clear();
        for (List<?> parts : requirements) {
            Map<String, String> directives = (Map<String, String>) parts.get(1);
            Map<String, Object> attributes = (Map<String, Object>) parts.get(2);
            declaredRequirements.add(new BundleRequirementImpl(
                    revision, (String) parts.get(0), directives, attributes, (SimpleFilter) parts.get(3)));
        }
    }
}
