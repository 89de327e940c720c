package carousel.api.cmap;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives changes to keys. With {@link Cmap}, the calls for one registration are made in order and never run
 * concurrently. With {@link Icmap}, that depends on the executor.
 */
@ConsumerType
@FunctionalInterface
public interface CmapListener {
    /** Handles a key that was added, modified or deleted. */
    void changed(CmapEvent event);
}
