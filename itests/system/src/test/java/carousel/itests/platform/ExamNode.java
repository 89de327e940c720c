package carousel.itests.platform;

import static org.junit.Assert.assertEquals;

import carousel.api.cfg.Cfg;
import carousel.api.cfg.ReloadResult;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.itest.support.CarouselOptions;
import carousel.itest.support.TestCluster;
import carousel.itest.support.TestNode;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** The node in whose framework a test runs; see {@link ExamOptions}. */
final class ExamNode {
    private final BundleContext context;
    private final TestCluster cluster;

    /** Starts the peers unless they run, and waits for the ring and the shell. */
    ExamNode(BundleContext context) throws InterruptedException {
        this.context = context;
        cluster = CarouselOptions.cluster(context);
        cluster.restore();
        Await.until("the shell responds", () -> !shell("ring").isEmpty());
    }

    TestCluster cluster() {
        return cluster;
    }

    Path state() {
        return cluster.node(1).state();
    }

    Path deployDirectory() {
        return state().resolveSibling("deploy");
    }

    /** Returns a directory for jars, which is deleted with the cluster. */
    Path jars() throws IOException {
        return Files.createDirectories(state().resolveSibling("jars"));
    }

    /** Waits for a service. */
    <T> T service(Class<T> type) {
        return cluster.node(1).service(type);
    }

    boolean has(Class<?> service) {
        return context.getServiceReference(service) != null;
    }

    NodeStatus status() throws Exception {
        return Await.result("the node reports its status", service(Node.class).status());
    }

    List<Problem> problems() throws Exception {
        return Await.result(
                        "the node reports its health",
                        service(NodeSnapshot.Source.class).take())
                .problems();
    }

    /** Runs a command that must succeed. */
    String shell(String line) throws IOException {
        try (ShellConnection shell = new ShellConnection(state())) {
            ShellConnection.Result result = shell.execute(line);
            assertEquals(line + ": " + result, 0, result.status());
            return result.output().strip();
        }
    }

    /** Changes {@code corosync.conf} on all nodes, and reloads it. */
    void reload(ExamOptions.Edit edit) throws Exception {
        for (TestNode node : cluster.nodes()) {
            Files.writeString(node.configuration(), edit.apply(node.id(), Files.readString(node.configuration())));
        }
        ReloadResult result =
                Await.result("the node has reloaded", service(Cfg.class).reload());
        assertEquals(List.of(), result.problems());
    }

    List<Bundle> bundles(String name) {
        return Stream.of(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .toList();
    }

    /** Returns the only bundle with this symbolic name. */
    Bundle bundle(String name) {
        List<Bundle> found = bundles(name);
        assertEquals("the bundles named " + name + ": " + found, 1, found.size());
        return found.get(0);
    }

    /** Installs and starts a bundle of the distribution as the launcher does, unless the node has it. */
    void restore(String name) throws Exception {
        if (bundles(name).isEmpty()) {
            context.installBundle(Distribution.location(name)).start();
        }
    }

    /** Deploys a jar that the node must accept, as a new bundle or as an update, and returns the bundle. */
    Bundle deploy(Way way, String name, Path jar) throws Exception {
        if (way == Way.CLUSTER) {
            Await.until(
                    "the node takes part in deployments",
                    () -> !shell("on node1 ring").isEmpty());
        }
        assertEquals(
                way + " " + name,
                Optional.empty(),
                bundles(name).isEmpty() ? way.install(state(), name, jar) : way.update(state(), name, jar));
        return bundle(name);
    }

    /** Deploys a bundle of the distribution under another version. */
    Bundle deployCopy(Way way, String name, String version) throws Exception {
        Bundle bundle = deploy(way, name, Distribution.copy(name, version, jars()));
        assertEquals(way + " " + name, version, bundle.getVersion().toString());
        return bundle;
    }

    void remove(Way way, String name) throws Exception {
        way.remove(state(), name);
        Await.until(name + " is removed", () -> bundles(name).isEmpty());
    }
}
