package carousel.embedded;

import carousel.blocks.internal.host.HostedCoordinator;
import carousel.framework.FaultInjector;
import carousel.framework.LoopbackNetwork;
import carousel.framework.NetworkFaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One member of a {@link LoopbackCluster}, across its restarts. Any thread may read its node. */
final class LoopbackMember {
    private record Run(ClusterNode node, FaultInjector faults) {}

    private final int id;
    private final int clusterSize;
    private final LoopbackNetwork network;
    private final NetworkFaults faults;
    private final Path dataDirectory;

    /** Null until the first start has succeeded. */
    private volatile @Nullable Run latest;

    LoopbackMember(int id, int clusterSize, LoopbackNetwork network, NetworkFaults faults, Path dataDirectory) {
        this.id = id;
        this.clusterSize = clusterSize;
        this.network = network;
        this.faults = faults;
        this.dataDirectory = dataDirectory;
    }

    /** Starts a node, and blocks until it is in a ring, in which it may be alone. */
    void start() {
        FaultInjector injector = new FaultInjector(network, faults);
        ClusterNode node = Carousel.cluster("loopback")
                .members(IntStream.rangeClosed(1, clusterSize)
                        .mapToObj(this::address)
                        .toArray(String[]::new))
                .localAddress(address(id))
                .dataDirectory(dataDirectory)
                .links(LoopbackNetwork.LINK_KEYS)
                .faults(injector)
                .failureTimeout(Duration.ofSeconds(1))
                .set("totem.quarantine_time", "0") // A node rejoins promptly, however often a test cuts it off.
                .awaitMajority(false)
                .closeAtExit(false) // The cluster deletes the directory after the node has stopped.
                .start();
        latest = new Run(node, injector);
    }

    private String address(int nodeId) {
        return network.address(nodeId, 0).getHostAddress();
    }

    ClusterNode node() {
        return Objects.requireNonNull(latest).node();
    }

    void kill() {
        Run run = Objects.requireNonNull(latest);
        run.faults().disconnect();
        // The holders' writes must fail immediately, instead of waiting for a majority that they cannot reach.
        HostedCoordinator.of(run.node().coordinator()).replica().close();
        run.node().close();
    }

    void close() {
        Run run = latest;
        if (run != null) {
            run.node().close();
        }
    }
}
