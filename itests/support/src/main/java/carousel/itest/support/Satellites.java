package carousel.itest.support;

import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The satellites (nodes outside the ring) of a test cluster, and the join secret that they share with the ring nodes. */
final class Satellites {
    private static final int KEY_BYTES = 256;

    private final List<TestSatellite> all = new ArrayList<>();
    private final @Nullable SatelliteHost host;

    /**
     * Creates the plan's satellites and names their join secret in the plan.
     *
     * @param host the result of {@link #host}
     */
    Satellites(@Nullable SatelliteHost host, ClusterPlan plan, LoopbackNetwork network, Path directory)
            throws IOException {
        this.host = host;
        if (host == null) {
            return;
        }
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        Path file = directory.resolve("join-secret");
        Files.write(file, key);
        plan.setJoinSecret(file);
        host.open(key);
        for (int i = 0; i < plan.satellites(); i++) {
            all.add(host.add(new SatelliteHost.Place(
                    plan.clusterName(),
                    ClusterPlan.FIRST_SATELLITE + i,
                    new InetSocketAddress(network.satellite(i), LoopbackNetwork.PORT))));
        }
    }

    /**
     * Returns the host for the plan's satellites, or null if the plan has none.
     *
     * @throws IllegalStateException if the class path has no implementation
     */
    static @Nullable SatelliteHost host(ClusterPlan plan) {
        return plan.satellites() == 0
                ? null
                : ServiceLoader.load(SatelliteHost.class, Satellites.class.getClassLoader())
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException(
                                "Satellites need the library carousel.itest.satellites on the class path."));
    }

    List<TestSatellite> all() {
        return List.copyOf(all);
    }

    void start() {
        for (TestSatellite satellite : all) {
            if (!satellite.isRunning()) {
                satellite.start();
            }
        }
    }

    /** Returns whether every running satellite is attached to a ring node, its parent. */
    boolean areAttached() {
        return all.stream().allMatch(satellite -> !satellite.isRunning() || satellite.parent() != 0);
    }

    /** Describes the number of satellites per parent. Parent 0 counts the satellites that have none. */
    String describe() {
        TreeMap<Integer, Integer> counts = new TreeMap<>();
        all.stream()
                .filter(TestSatellite::isRunning)
                .forEach(satellite -> counts.merge(satellite.parent(), 1, Integer::sum));
        return "satellites per parent: " + counts;
    }

    void close() {
        if (host != null) {
            host.close();
        }
    }
}
