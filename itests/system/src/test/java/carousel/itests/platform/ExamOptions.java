package carousel.itests.platform;

import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.junitBundles;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;

import carousel.itest.support.CarouselOptions;
import carousel.itest.support.ClusterPlan;
import carousel.itest.support.TestCluster;
import carousel.itests.fixture.Await;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.ops4j.pax.exam.Constants;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.OptionUtils;
import org.ops4j.pax.exam.options.UrlProvisionOption;

/**
 * Configures Pax Exam's container as node 1 of the distribution {@code full}. Unlike a plain test node, it has the shell,
 * hot deployment and {@code carousel deploy}. Its peers run in the same JVM.
 */
final class ExamOptions {
    private static final List<String> TOOLS =
            List.of("carousel.shell", "carousel.deployment", "org.apache.felix.fileinstall");

    private static TestCluster cluster;

    private ExamOptions() {}

    /** Returns a plan whose ring outlasts a busy machine, and resumes quickly when a missing provider returns. */
    static ClusterPlan plan(int nodes) {
        return TestCluster.of(nodes)
                .distribution(Distribution.DIRECTORY)
                .external(1)
                .timeout(Await.TIMEOUT)
                .tokenMillis(20_000)
                .set("totem.token_retransmit", "200");
    }

    static Option[] node(ClusterPlan plan) throws IOException {
        return node(plan, (id, text) -> text, List.of());
    }

    /** Changes the {@code corosync.conf} of a node. */
    interface Edit {
        String apply(int nodeId, String text);
    }

    /** @param absent the symbolic names of the bundles that node 1 starts without */
    static Option[] node(ClusterPlan plan, Edit edit, List<String> absent) throws IOException {
        cluster = plan.prepare();
        for (int id = 1; id <= cluster.nodes().size(); id++) {
            Path file = cluster.node(id).configuration();
            Files.writeString(file, edit.apply(id, Files.readString(file)));
        }
        List<Option> options = new ArrayList<>(List.of(OptionUtils.expand(CarouselOptions.node(cluster, 1))));
        for (String name : absent) {
            String location = Distribution.location(name);
            options.removeIf(option ->
                    option instanceof UrlProvisionOption jar && jar.getURL().equals(location));
        }
        for (String name : TOOLS) {
            options.add(bundle(Distribution.location(name)).startLevel(Constants.START_LEVEL_TEST_BUNDLE));
        }
        options.addAll(deployment(cluster.node(1).state()));
        options.add(junitBundles());
        // Await runs inside the framework, and takes its library from the class path.
        options.add(systemPackages("org.awaitility", "org.awaitility.core", "org.awaitility.pollinterval"));
        return options.toArray(Option[]::new);
    }

    /** Creates the directories {@code etc} and {@code deploy}, and returns the distribution's settings for them. */
    private static List<Option> deployment(Path state) throws IOException {
        Path etc = Files.createDirectory(state.resolveSibling("etc"));
        Path deploy = Files.createDirectory(state.resolveSibling("deploy"));
        Path key = Files.writeString(state.resolveSibling("administration.key"), "k".repeat(256));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
        Files.writeString(etc.resolve("carousel.administration.cfg"), "key=" + key + "\n");

        Properties settings = new Properties();
        try (Reader in = Files.newBufferedReader(Distribution.DIRECTORY.resolve("defaults/framework.properties"))) {
            settings.load(in);
        }
        UnaryOperator<String> expand = value -> value.replace("${carousel.etc}", etc.toString())
                .replace("${carousel.deploy}", deploy.toString())
                .replace("${carousel.state}", state.toString());
        List<Option> options = new ArrayList<>();
        options.add(frameworkProperty("carousel.etc").value(etc.toString()));
        options.add(frameworkProperty("carousel.deploy").value(deploy.toString()));
        settings.stringPropertyNames().stream()
                .filter(name -> name.startsWith("felix.fileinstall."))
                .forEach(name -> options.add(frameworkProperty(name).value(expand.apply(settings.getProperty(name)))));
        return options;
    }

    static void closeCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
