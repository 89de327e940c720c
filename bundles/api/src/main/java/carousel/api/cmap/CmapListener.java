package carousel.api.cmap;

import org.osgi.annotation.versioning.ConsumerType;

/** Receives changes to keys. Calls for one registration are made in order and never run concurrently. */
@ConsumerType
@FunctionalInterface
public interface CmapListener {
    /** Handles a key that was added, modified or deleted. */
    void changed(CmapEvent event);
}
