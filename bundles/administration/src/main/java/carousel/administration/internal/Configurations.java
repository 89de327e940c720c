package carousel.administration.internal;

import java.util.Map;

/** The shared configurations on this node. */
interface Configurations {
    /**
     * Makes Config Admin follow the catalogue.
     *
     * @return by PID, why a configuration is not in effect
     */
    Map<String, String> apply(Catalogue catalogue);
}
