package carousel.console.internal.view;

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRevision;

/**
 * A bundle installed on a node.
 *
 * @param provides the extensions that it provides, such as {@code transport udp}
 * @param vital whether stopping it would stop the console, which then could not restart it
 * @param library whether it only provides classes, so that there is nothing to stop
 */
public record InstalledBundle(
        long id, String name, String version, String state, List<String> provides, boolean vital, boolean library) {
    private static final Pattern VITAL = Pattern.compile(
            "carousel\\.(api|console|engine|knet|loop|native|totem|totemudp|service\\.cpg)|org\\.apache\\.felix\\.(configadmin|scr|http\\..*)");

    public static InstalledBundle of(Bundle bundle) {
        List<String> provides = new ArrayList<>();
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (revision != null) {
            for (String kind : List.of("transport", "crypto", "compression", "service")) {
                for (var capability : revision.getDeclaredCapabilities("carousel." + kind)) {
                    Map<String, Object> attributes = capability.getAttributes();
                    provides.add(kind + " " + attributes.getOrDefault("name", attributes.get("model")));
                }
            }
        }
        boolean fragment = revision != null && revision.getTypes() == BundleRevision.TYPE_FRAGMENT;
        String state = switch (bundle.getState()) {
            case Bundle.ACTIVE -> "active";
            case Bundle.STARTING -> "starting";
            case Bundle.INSTALLED -> "unresolved";
            default -> fragment ? "fragment" : "stopped";
        };
        String name = nameOf(bundle);
        return new InstalledBundle(
                bundle.getBundleId(),
                name,
                bundle.getVersion().toString(),
                state,
                provides,
                bundle.getBundleId() == Constants.SYSTEM_BUNDLE_ID
                        || VITAL.matcher(name).matches(),
                isLibrary(bundle));
    }

    private static boolean isLibrary(Bundle bundle) {
        Dictionary<String, String> headers = bundle.getHeaders("");
        return bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID
                && bundle.getRegisteredServices() == null
                && headers.get(Constants.BUNDLE_ACTIVATOR) == null
                && headers.get("Service-Component") == null;
    }

    public static String nameOf(Bundle bundle) {
        return Objects.requireNonNullElse(bundle.getSymbolicName(), "bundle " + bundle.getBundleId());
    }
}
