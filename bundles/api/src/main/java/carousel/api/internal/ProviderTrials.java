package carousel.api.internal;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Reports whether the transport, crypto and compression providers of a bundle work. Thread-safe. */
@ProviderType
public interface ProviderTrials {
    /** Begins the location of a copy of a bundle, whose providers are used only while no other version works. */
    String SPARE_SCHEME = "spare:";

    /**
     * Blocks until the links have tried the providers that are registered now. Do not call it on the event loop.
     *
     * @return why a provider of this bundle was dropped, or nothing if none was
     */
    Optional<String> awaitFailure(long bundleId) throws InterruptedException;
}
