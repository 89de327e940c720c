package carousel.sample.cluster;

import static org.junit.Assert.assertEquals;
import static org.ops4j.pax.exam.CoreOptions.junitBundles;
import static org.ops4j.pax.exam.CoreOptions.options;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.itest.support.CarouselOptions;
import carousel.itest.support.TestCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.inject.Inject;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.junit.PaxExam;
import org.ops4j.pax.exam.spi.reactors.ExamReactorStrategy;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.BundleContext;

/** Runs inside a node's OSGi framework. Node 1 is Pax Exam's container, and nodes 2 and 3 are its peers. */
@RunWith(PaxExam.class)
@ExamReactorStrategy(PerClass.class)
public class InjectedCpgTest {
    private static final long TIMEOUT_SECONDS = 10;

    @Inject
    private Cpg cpg;

    @Inject
    private BundleContext context;

    private TestCluster cluster;

    /** Configures the container to run node 1. */
    @Configuration
    public Option[] configuration() {
        return options(
                junitBundles(),
                CarouselOptions.node(TestCluster.of(3).external(1).prepare(), 1));
    }

    /** Starts the peers. */
    @Before
    public void startPeers() {
        cluster = CarouselOptions.cluster(context).start();
        cluster.awaitRing();
    }

    /** Stops the peers. */
    @After
    public void stopPeers() {
        cluster.close();
    }

    /** The injected service receives a peer's message, and a partition also affects the container's node. */
    @Test
    public void receivesFromPeersAndLosesQuorumWhenPartitioned() throws Exception {
        CompletableFuture<String> received = new CompletableFuture<>();
        CpgSession reader = cpg.join("orders", new GroupListener() {
            @Override
            public void delivered(GroupMember sender, ByteBuffer message) {
                received.complete(sender.nodeId() + " " + StandardCharsets.UTF_8.decode(message));
            }
        });
        reader.joined().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        CpgSession writer = cluster.node(2).service(Cpg.class).join("orders", (sender, message) -> {});
        writer.joined().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        writer.multicast(ByteBuffer.wrap("hello".getBytes(StandardCharsets.UTF_8)))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertEquals("2 hello", received.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));

        cluster.partition(Set.of(1));
        cluster.awaitMembership(1);
        cluster.awaitQuorum(1, false);
        cluster.awaitMembership(2, 3);
        cluster.awaitQuorum(2, true);
        cluster.heal();
        cluster.awaitRing();
        cluster.awaitQuorum(1, true);
    }
}
