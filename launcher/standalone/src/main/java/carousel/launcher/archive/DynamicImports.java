package carousel.launcher.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/** Handles the dynamic imports of shared bundles, whose classes never ask the framework for another class. */
final class DynamicImports {
    /**
     * One class of each package that a bundle is known to import dynamically. Netty binds its native code through these
     * imports, which works only if a refresh of the epoll bundle also refreshes {@code io.netty.common}.
     */
    private static final Map<String, List<String>> KNOWN = Map.of(
            "io.netty.common", List.of("io/netty/channel/epoll/Native.class", "io/netty/channel/unix/Socket.class"));

    private static final String ANY_PACKAGE = "(" + BundleRevision.PACKAGE_NAMESPACE + "=*)";

    private DynamicImports() {}

    /** Makes the framework wire the known dynamic imports of a resolved bundle, without loading a class. */
    static void wire(Bundle bundle) {
        KNOWN.getOrDefault(bundle.getSymbolicName(), List.of()).forEach(bundle::getResource);
    }

    /** Returns the packages of an exporter that a wiring imports dynamically by name and has no wire for. */
    static List<String> missed(BundleWiring importer, BundleWiring exporter) {
        List<String> missed = new ArrayList<>();
        for (BundleRequirement wanted :
                importer.getRevision().getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE)) {
            Map<String, String> directives = wanted.getDirectives();
            if (!"dynamic".equals(directives.get(Constants.RESOLUTION_DIRECTIVE))
                    || ANY_PACKAGE.equals(directives.get(Constants.FILTER_DIRECTIVE))) {
                continue;
            }
            for (BundleCapability offered :
                    exporter.getRevision().getDeclaredCapabilities(BundleRevision.PACKAGE_NAMESPACE)) {
                if (wanted.matches(offered) && !isWired(importer, name(offered))) {
                    missed.add(name(offered));
                }
            }
        }
        return missed;
    }

    private static boolean isWired(BundleWiring importer, String packageName) {
        List<BundleWire> wires = importer.getRequiredWires(BundleRevision.PACKAGE_NAMESPACE);
        if (wires == null) {
            return true; // The bundle has just been refreshed, so it is no longer shared.
        }
        for (BundleWire wire : wires) {
            if (name(wire.getCapability()).equals(packageName)) {
                return true;
            }
        }
        return false;
    }

    private static String name(BundleCapability export) {
        return String.valueOf(export.getAttributes().get(BundleRevision.PACKAGE_NAMESPACE));
    }
}
