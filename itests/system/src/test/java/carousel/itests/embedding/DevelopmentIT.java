package carousel.itests.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itest.support.TestCluster;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the library as developers do: on Windows, with the network of macOS, and in a server that reloads it. */
@Soak.Embedding
class DevelopmentIT {
    private static final int TIMEOUT_SECONDS = 400;
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin/java").toString();
    private static final String WINDOWS_JAVA = "/var/cache/carousel-windows/Library/lib/jvm/bin/java.exe";
    private static final String LIBRARY = System.getProperty("samples.jar");
    private static final String ONE_ADDRESS =
            "ip address delete 127.0.0.1/8 dev lo; ip address add 127.0.0.1/32 dev lo";

    @TempDir
    Path directory;

    @Test
    void worksWithNioAndOneLoopbackAddress() throws Exception {
        checkApplications(ONE_ADDRESS, List.of(JAVA, "-Dio.netty.transport.noNative=true"), ":");
    }

    @Test
    void worksOnAWindowsJdk() throws Exception {
        assumeTrue(Files.exists(Path.of(WINDOWS_JAVA)), "skipped: run itests/bin/install-windows-jdk first");
        OlderJvmAgent.writeTo(directory.resolve("agent.jar"));
        // The end of the namespace would kill Wine's server before it has saved the registry. The next program would
        // then find no network driver.
        checkApplications(
                "export WINEPREFIX=$PWD/wine WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml=;"
                        + " trap 'wineserver --wait' EXIT",
                List.of("wine", WINDOWS_JAVA, "-javaagent:agent.jar"),
                ";");
    }

    private void checkApplications(String setup, List<String> java, String separator) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: a network namespace needs root");
        List<String> isolated = new ArrayList<>(List.of("unshare", "--net", "--pid", "--kill-child", "--mount-proc"));
        isolated.addAll(List.of("sh", "-ec", "ip link set lo up; " + setup + "; \"$@\"", "-"));
        isolated.addAll(java);
        assertEquals(
                List.of("restarted with 2", "restored 1", "tested with 3", "handed over true"),
                run(isolated, testClasses() + separator + LIBRARY, LaptopApplication.class.getName()));
        run(
                isolated,
                System.getProperty("java.class.path").replace(":", separator),
                Partition.class.getName(),
                System.getProperty("standard.dir"));
    }

    @Test
    void leavesNoThreadWithTheApplicationsClassLoader() throws Exception {
        assertEquals(
                List.of(
                        "own loader: true",
                        "threads left: []",
                        "own loader: true",
                        "threads left: []",
                        "[Stopped[name=application]]",
                        "unloaded"),
                run(
                        List.of(JAVA, "-XX:SoftRefLRUPolicyMSPerMB=0"),
                        testClasses(),
                        ReloadingServer.class.getName(),
                        LIBRARY));
    }

    private List<String> run(List<String> java, String classPath, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(
                "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", classPath));
        command.addAll(List.of(arguments));
        ProgramRun run = ProgramRun.of(directory, command, TIMEOUT_SECONDS);
        assertEquals(0, run.status(), run.output() + run.errors());
        return run.output().lines().toList();
    }

    private static String testClasses() throws URISyntaxException {
        return Path.of(DevelopmentIT.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
    }

    /** An application's test with the test library. Its argument is the directory of a distribution. */
    static final class Partition {
        private Partition() {}

        public static void main(String[] arguments) {
            try (TestCluster cluster = TestCluster.of(3)
                    .distribution(Path.of(arguments[0]))
                    .timeout(Duration.ofMinutes(2))
                    .start()) {
                cluster.awaitRing();
                cluster.awaitQuorum(3, true);
                cluster.partition(Set.of(3));
                cluster.awaitQuorum(3, false);
                cluster.heal();
                cluster.awaitRing();
            }
        }
    }
}
