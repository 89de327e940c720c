package carousel.itest.support;

import carousel.api.cpg.Cpg;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A satellite of a {@link TestCluster}: a node outside the ring that takes part through a parent. It offers only
 * process groups. The same object represents the satellite across restarts. Thread-safe.
 */
@ProviderType
public interface TestSatellite {
    /** Returns the node id, starting at {@link ClusterPlan#FIRST_SATELLITE}. */
    int id();

    /** Returns the id of the ring node that this satellite is attached to, or 0 if there is none. */
    int parent();

    /** Returns whether the satellite has been started and not stopped since. */
    boolean isRunning();

    /**
     * Returns the satellite's process group service. Its sessions end when the satellite stops.
     *
     * @throws IllegalStateException if the satellite is not running
     */
    Cpg cpg();

    /** Starts or restarts the satellite. Use {@link TestCluster#awaitSatellites} to wait for a parent. */
    void start();

    /** Stops the satellite cleanly, so that its clients leave their groups first. */
    void stop();

    /** Stops the satellite without notifying its parent, like SIGKILL. */
    void kill();
}
