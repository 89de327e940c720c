package carousel.api.internal.service;

import carousel.api.service.ClusterService;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service that runs inside the node but sends no messages under a service id, for example because it uses a process
 * group. It does not reserve its {@link #id}: an ordinary service can have the same id and receives that id's messages.
 * The id only labels the service in logs and tools, and must be unique among local services.
 *
 * <p>Other nodes do not wait for a local service in a synchronisation. The engine calls {@link #syncInit} for each new
 * ring and {@link #synchronised} when the synchronisation is complete.
 */
@ConsumerType
public interface LocalService extends ClusterService {
    @Override
    default boolean needsSynchronisation() {
        return false;
    }

    @Override
    default void deliver(int function, int senderNodeId, ByteBuffer message) {}
}
