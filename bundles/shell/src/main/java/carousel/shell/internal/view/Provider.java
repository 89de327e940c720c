package carousel.shell.internal.view;

import java.util.Locale;

/**
 * An extension that a bundle provides to the node, with the bundle's symbolic name, version, id and state. The provider
 * can be used only if its OSGi service is registered.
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
