package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets a cluster up as a configuration management tool does: concurrently, repeatedly and from a template. */
class RepeatedSetupIT {
    @TempDir
    Path directory;

    private ManagedCluster cluster;

    @BeforeEach
    void create() {
        cluster = new ManagedCluster(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.close();
    }

    private void assertSetUp(int status, String text, int id, String arguments) throws Exception {
        ProgramRun run = cluster.setUp(id, arguments);
        assertEquals(status, run.status(), run::toString);
        assertTrue((run.output() + run.errors()).contains(text), run::toString);
    }

    private String apply(String template, String options) throws Exception {
        Path file = Files.writeString(directory.resolve("template"), template);
        ProgramRun run = ProgramRun.of(
                directory, List.of("sh", "-c", cluster.commandLine(1, "apply - --json " + options) + " < " + file));
        assertEquals(0, run.status(), run::toString);
        return run.output();
    }

    @Test
    void joinsConcurrentlyAndRepeatsEveryStepWithoutAChange() throws Exception {
        List<String> joins = cluster.init();
        List<FutureTask<Boolean>> tasks = new ArrayList<>();
        for (int id : List.of(3, 2)) {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                cluster.join(id, joins.get(id - 2) + " --if-needed --nodeid " + id);
                return true;
            });
            new Thread(task).start();
            tasks.add(task);
        }
        for (FutureTask<Boolean> task : tasks) {
            assertTrue(task.get());
        }
        cluster.start(2);
        cluster.start(3);
        cluster.awaitAgreement(1, 2, 3);

        String uuid = cluster.sharedText(1)
                .lines()
                .filter(line -> line.contains("cluster_uuid"))
                .findFirst()
                .orElseThrow();
        String template = "# Ansible managed\n"
                + Files.readString(cluster.configuration(1))
                        .replaceAll("(?ms)^nodelist \\{.*?^}\n", "")
                        .replaceAll(".*(cluster_uuid|config_version|keyfile).*\n", "")
                        .replace("token: 5000", "token: 6000");
        assertTrue(apply(template, "--dry-run").contains("totem.token"));
        assertTrue(apply(template, "").contains("\"applied\""));
        assertTrue(apply(template, "").contains("\"unchanged\""));
        cluster.run(2, "rotate-key");
        assertTrue(apply(template, "--dry-run").contains("\"unchanged\""));
        assertTrue(cluster.sharedText(3).contains(uuid), cluster.sharedText(3));

        assertSetUp(1, "already belongs to a cluster", 1, "init");
        assertSetUp(0, "unchanged", 1, "init --if-needed");
        assertSetUp(1, "--cluster-name differs", 1, "init --if-needed --cluster-name other");
        assertSetUp(1, "already belongs to a cluster", 2, joins.get(0));
        assertSetUp(0, "\"result\": \"unchanged\"", 2, joins.get(0) + " --if-needed --nodeid 2 --json");
        assertSetUp(1, "--nodeid differs", 2, joins.get(0) + " --if-needed --nodeid 5");
        assertSetUp(
                1,
                "no member of that cluster",
                2,
                joins.get(0).replaceFirst("-\\w{40}-", "-" + "0".repeat(40) + "-") + " --if-needed");

        assertEquals(0, cluster.node(3).stop());
        Path state = Path.of("carousel-cluster/state");
        Files.copy(
                cluster.configuration(2).resolveSibling(state),
                cluster.configuration(3).resolveSibling(state),
                StandardCopyOption.REPLACE_EXISTING);
        cluster.node(3).restart();
        Await.untilAsserted(
                "the clone names its directory",
                () -> cluster.assertFails(3, "rotate-key", "etc3/carousel-cluster belongs to node2"));
    }
}
