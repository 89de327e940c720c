package carousel.api.internal.totem;

import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/** Persists the ring sequence number across restarts (totem-protocol A-1). Methods are called on the event loop. */
@ConsumerType
public interface RingStore {
    /**
     * Returns the stored sequence, or 0 if none is stored or the stored data is truncated.
     *
     * @throws IOException if the store cannot be created; the node then does not start
     */
    long load() throws IOException;

    /**
     * Stores the ring sequence number so that it survives a machine crash. Blocks until this or a higher number is on
     * disk. An implementation may return earlier if the disk is so slow that waiting would endanger the ring.
     */
    void store(long ringSequence) throws IOException;
}
