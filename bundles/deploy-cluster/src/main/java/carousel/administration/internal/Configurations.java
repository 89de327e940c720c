package carousel.administration.internal;

import java.util.Map;

/** The shared configurations on this node. */
interface Configurations {
    /**
     * Updates Config Admin to match the catalogue.
     *
     * @return the reason for each configuration that is not in effect, by PID
     */
    Map<String, String> apply(Catalogue catalogue);
}
