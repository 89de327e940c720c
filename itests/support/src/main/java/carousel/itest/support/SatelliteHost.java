package carousel.itest.support;

import java.net.InetSocketAddress;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Runs the satellites of a {@link TestCluster} in this JVM. The implementation is found with {@link
 * java.util.ServiceLoader}; the library {@code carousel.itest.satellites} provides one.
 */
@ConsumerType
public interface SatelliteHost {
    /**
     * The identity and address of a satellite.
     *
     * @param cluster the cluster name
     * @param address the address on which the satellite listens
     */
    record Place(String cluster, int nodeId, InetSocketAddress address) {}

    /**
     * Prepares the host. Called once, before {@link #add}.
     *
     * @param key the join secret, which all satellites share
     */
    void open(byte[] key);

    /** Creates a satellite without starting it. */
    TestSatellite add(Place place);

    /** Stops all satellites. */
    void close();
}
