package carousel.itests.platform;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import carousel.itests.fixture.Await;
import carousel.sample.map.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.inject.Inject;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.spi.reactors.ExamReactorStrategy;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.BundleContext;

/** Deploys a third-party cluster service ({@code samples/map}) to running nodes, which then share one map. */
@RunWith(NodeExam.class)
@ExamReactorStrategy(PerClass.class)
public class ReplicatedServiceIT {
    private static final String BUNDLE = "carousel.sample.map";
    private static final Path JAR = Path.of(System.getProperty("map.jar"));

    @Inject
    private BundleContext context;

    private ExamNode node;

    @Configuration
    public Option[] configuration() throws IOException {
        return ExamOptions.node(ExamOptions.plan(3).tokenMillis(3000).share(BUNDLE + ";version=\"1.0.0\""));
    }

    @Before
    public void deploy() throws Exception {
        node = new ExamNode(context);
        node.deploy(Way.DIRECTORY, BUNDLE, JAR);
        installOnPeer(2);
        installOnPeer(3);
        node.cluster().awaitRing();
    }

    @After
    public void remove() throws Exception {
        node.remove(Way.DIRECTORY, BUNDLE);
        for (int id : List.of(2, 3)) {
            node.cluster().node(id).context().getBundle(JAR.toUri().toString()).uninstall();
        }
    }

    private void installOnPeer(int id) throws Exception {
        node.cluster().node(id).context().installBundle(JAR.toUri().toString()).start();
    }

    private ReplicatedMap map(int id) {
        return node.cluster().node(id).service(ReplicatedMap.class);
    }

    private void put(int id, String key, String value) throws Exception {
        Await.result(key + " is set", map(id).put(key, value));
    }

    private void awaitMap(Map<String, String> entries) throws InterruptedException {
        for (int id : List.of(1, 2, 3)) {
            Await.untilAsserted("node " + id + " has the map", () -> assertEquals(entries, map(id).snapshot()));
        }
    }

    @Test
    public void replicatesToAllNodesIncludingLateJoiners() throws Exception {
        put(1, "colour", "red");
        put(2, "shape", "round");
        awaitMap(Map.of("colour", "red", "shape", "round"));
        assertEquals("red", node.shell("carousel:map get colour"));
        put(3, "colour", "blue");
        assertEquals("done", node.shell("carousel:map remove shape"));
        awaitMap(Map.of("colour", "blue"));

        node.cluster().stop(3);
        node.cluster().awaitRing();
        put(1, "size", "small");
        node.cluster().start(3);
        installOnPeer(3);
        awaitMap(Map.of("colour", "blue", "size", "small"));

        node.remove(Way.DIRECTORY, BUNDLE);
        assertFalse(node.status().services().containsValue("map"));
        node.cluster().awaitRing();
        put(2, "colour", "green");
        node.deploy(Way.DIRECTORY, BUNDLE, JAR);
        awaitMap(Map.of("colour", "green", "size", "small"));
    }

    @Test
    public void mergeKeepsNewestChangeOfEachKey() throws Exception {
        put(1, "colour", "red");
        put(1, "shape", "round");
        awaitMap(Map.of("colour", "red", "shape", "round"));
        node.cluster().partition(Set.of(3));
        node.cluster().awaitMembership(1, 2);
        node.cluster().awaitMembership(3);
        put(3, "colour", "of-one-change");
        put(3, "alone", "yes");
        Await.result("the key is removed", map(1).remove("shape"));
        put(2, "size", "small");
        put(1, "colour", "of-three-changes");
        node.cluster().heal();
        awaitMap(Map.of("alone", "yes", "colour", "of-three-changes", "size", "small"));
    }
}
