package carousel.shell.internal.view;

import java.util.Locale;

/**
 * An extension that a bundle provides to the node.
 *
 * @param kind the extension point
 * @param name its name or model
 * @param bundle the symbolic name of its bundle
 * @param version the bundle's version
 * @param bundleId the bundle's id
 * @param state the bundle's state
 * @param registered whether its OSGi service is registered; if not, the provider cannot be used
 */
record Provider(
        Kind kind, String name, String bundle, String version, long bundleId, String state, boolean registered) {
    /** The extension points of a node. */
    enum Kind {
        TRANSPORT,
        COMPRESSION,
        CRYPTO,
        SERVICE;

        /** Returns the name shown in tables. */
        String title() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
