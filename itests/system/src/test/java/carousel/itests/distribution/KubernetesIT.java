package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the test in itests/kubernetes/README.md with a fixed seed, and the tests of its checks. */
@Alone
class KubernetesIT {
    private static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_RUN = 77;
    private static final Path SCRIPTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests/kubernetes");

    @Test
    void checksFindEachKindOfFault() throws Exception {
        Packages.assumeInstalled("/usr/bin/python3");
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of("python3", "-B", "test_history.py"));
        assertEquals(0, run.status(), run.errors());
    }

    @Test
    @Soak.Kubernetes
    @Timeout(TIMEOUT_SECONDS + 60)
    void keepsOneStateAndOneHolderWhilePodsChange() throws Exception {
        run("./run", "--seed", "1", "--steps", "10");
    }

    @Test
    @Soak.Kubernetes
    @Timeout(TIMEOUT_SECONDS + 60)
    void restartsOnlyBrokenPodsAndKeepsOneHolderWithoutVolumes() throws Exception {
        run(
                "./run",
                "--without-volumes",
                "--dns-ttl",
                "5",
                "--rounds",
                "break:shop-1+lose-majority:staging,rollout:staging,scale-to-zero:staging");
    }

    private static void run(String... command) throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/python3", "/usr/bin/containerd", "/var/cache/carousel-kubernetes/bin/kubelet");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: Kubernetes needs root");
        ProgramRun run = ProgramRun.of(SCRIPTS, List.of(command), TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_RUN, () -> "skipped: no container can boot here: " + run.errors());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
