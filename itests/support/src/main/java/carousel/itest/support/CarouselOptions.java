package carousel.itest.support;

import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.composite;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;

import java.util.ArrayList;
import java.util.List;
import org.ops4j.pax.exam.Constants;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.options.UrlProvisionOption;
import org.osgi.framework.BundleContext;

/**
 * Runs one node together with the test in Pax Exam's native container. Its peers are a {@link TestCluster} in the same
 * JVM, outside the container.
 *
 * <p>The {@code @Configuration} method prepares the cluster and selects the container's node. The test retrieves the
 * cluster with {@link #cluster}, starts the peers, and closes the cluster at the end:
 *
 * <pre>{@code
 * @Configuration
 * public Option[] configuration() {
 *     return options(junitBundles(), CarouselOptions.node(TestCluster.of(3).external(1).prepare(), 1));
 * }
 *
 * @Inject
 * private BundleContext context;
 *
 * @Before
 * public void startPeers() {
 *     cluster = CarouselOptions.cluster(context).start();
 *     cluster.awaitRing();
 * }
 * }</pre>
 *
 * <p>The forked container is not supported: it is a separate JVM, where {@link #cluster} cannot find the cluster.
 */
public final class CarouselOptions {
    private static final String CLUSTER = "carousel.itest.cluster";
    private static final String NODE = "carousel.itest.node";
    private static final int ENGINE_LEVEL_IN_CONTAINER = Constants.START_LEVEL_TEST_BUNDLE - 1;

    private CarouselOptions() {}

    /**
     * Returns the options that run a node in the container: its bundles, the packages that they share with the test's
     * class path, and framework properties for its configuration and state directory.
     *
     * <p>The bundle {@code carousel.native} is omitted, so that the node cannot apply real-time scheduling or memory
     * locking to the test's JVM.
     *
     * @param cluster a prepared cluster whose plan lists this node in {@link ClusterPlan#external(int...)}
     * @throws IllegalArgumentException if the cluster has no such node
     */
    public static Option node(TestCluster cluster, int nodeId) {
        TestNode node = cluster.node(nodeId);
        List<Option> options = new ArrayList<>();
        options.add(
                systemPackages(cluster.sharedPackages(), TestCluster.class.getPackageName() + ";version=\"1.0.0\""));
        for (NodeBundles.NodeBundle file :
                cluster.bundles().without("carousel.native").list()) {
            UrlProvisionOption option =
                    bundle("reference:" + file.file().toUri()).startLevel(containerLevel(file));
            options.add(file.fragment() ? option.noStart() : option);
        }
        options.add(
                frameworkProperty("carousel.conf").value(node.configuration().toString()));
        options.add(frameworkProperty("carousel.embedded").value("true"));
        options.add(frameworkProperty("carousel.node").value(node.name()));
        options.add(frameworkProperty("carousel.state").value(node.state().toString()));
        options.add(frameworkProperty(CLUSTER).value(cluster.key()));
        options.add(frameworkProperty(NODE).value(Integer.toString(nodeId)));
        return composite(options.toArray(Option[]::new));
    }

    /**
     * Maps a bundle's start level to the few that Pax Exam reaches. The engine must start after the distribution's
     * providers, and it waits for deployed ones only if they have a higher level.
     */
    private static int containerLevel(NodeBundles.NodeBundle file) {
        return ENGINE_LEVEL_IN_CONTAINER + Integer.signum(file.startLevel() - NodeBundles.ENGINE_START_LEVEL);
    }

    /**
     * Returns the cluster whose node runs in this container, and attaches the container to that node.
     *
     * @param context the context of any bundle in the container
     * @throws IllegalStateException if the container was not configured with {@link #node} or runs in a separate JVM,
     *     or if the cluster is closed
     */
    public static TestCluster cluster(BundleContext context) {
        String key = context.getProperty(CLUSTER);
        String node = context.getProperty(NODE);
        TestCluster cluster = key == null ? null : TestCluster.byKey(key);
        if (cluster == null || node == null) {
            throw new IllegalStateException(
                    "This container has no open cluster. Configure it with CarouselOptions.node, and use "
                            + "Pax Exam's native container.");
        }
        cluster.node(Integer.parseInt(node)).attach(context);
        return cluster;
    }
}
