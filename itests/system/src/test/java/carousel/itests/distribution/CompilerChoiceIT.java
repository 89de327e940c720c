package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts encrypted nodes without the JVM options that the other tests give them. */
class CompilerChoiceIT {
    private static final String QUICK = "-XX:TieredStopAtLevel=1";
    private static final String ADVICE = "A restart would make the node faster";

    @TempDir
    Path directory;

    private Path configuration;
    private NodeProcess node;

    @BeforeEach
    void configure() throws IOException {
        SingleNodeCluster.configure(directory, "system {\nsched_rr: no\n}\n");
        configuration = directory.resolve("corosync.conf");
        String encryption = "totem {\nsecauth: on\nkey: " + "k".repeat(128);
        Files.writeString(configuration, Files.readString(configuration).replace("totem {", encryption));
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    private void start(String home, String... environment) throws IOException, InterruptedException {
        List<String> prefix = new ArrayList<>(List.of("env", "-u", "CAROUSEL_OPTS"));
        prefix.addAll(List.of(environment));
        node = new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                directory.resolve(home),
                prefix,
                "--node",
                "one",
                "-c",
                configuration.toString());
        node.awaitMembers(1);
    }

    private String processFile(String name) throws IOException {
        return Files.readString(Path.of("/proc/" + node.pid(), name));
    }

    @Test
    void advisesARestartWhenAReloadAddsSatellites() throws Exception {
        start("first");
        assertTrue(processFile("cmdline").contains(QUICK));
        assertTrue(processFile("maps").contains("/libcrypto.so.3"));
        assertFalse(node.log().contains("is not usable"), node::log);
        assertFalse(Doctor.text(node).contains(ADVICE));

        String satellites = "satellites {\nedge {\nnodeid: 1001\naddress: 127.0.0.21\n}\n}\n";
        Files.writeString(configuration, Files.readString(configuration) + JoinSecret.addTo(satellites, directory));
        node.shell("carousel:reload");
        Await.until("doctor advises a restart", () -> Doctor.text(node).contains("corosync.conf uses satellites"));
        assertTrue(node.log().contains(ADVICE), node::log);
        node.close();

        start("second");
        assertFalse(processFile("cmdline").contains(QUICK));
        assertFalse(Doctor.text(node).contains(ADVICE));
    }

    @Test
    void singletonWithAFloatingAddressNeedsNoOptimisingCompiler() throws Exception {
        String service = """
                sam {
                application {
                name: web
                command: /bin/sleep 600
                singleton: yes
                }
                }
                maglev {
                floating.web.addr: 192.0.2.100
                floating.web.application: web
                }
                """;
        Files.writeString(configuration, Files.readString(configuration) + service);
        start("home");
        assertTrue(processFile("cmdline").contains(QUICK));
    }

    @Test
    void optimisesTheJavaProvidersWithoutAUsableLibcrypto() throws Exception {
        Path libraries = Files.createDirectory(directory.resolve("libraries"));
        Files.writeString(libraries.resolve("libcrypto.so.3"), "broken");
        start("home", "LD_LIBRARY_PATH=" + libraries);
        assertFalse(processFile("cmdline").contains(QUICK));
        assertTrue(node.log().contains("libcrypto.so.3 is not usable"), node::log);
        assertTrue(node.log().contains("nss aes256/sha256 is provided by model nss"), node::log);
    }
}
