package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leads from real interfaces, checks and permissions to the offers and roles, in a network namespace. */
class HostOffersTest {
    /** The host accepts connections to 198.51.100.0/24 without having these addresses, so they stand for other hosts. */
    private static final String NETWORK = """
            set -e
            ip link set lo up
            ip route add local 198.51.100.0/24 dev lo
            ip link add eth0 type veth peer name switch
            ip address add 192.0.2.1/24 dev eth0
            ip link set eth0 up
            ip link set switch up
            exec "$@"
            """;

    /** As in a container without privileges. */
    private static final String READ_ONLY_SETTINGS = "mount --bind -o ro /proc/sys /proc/sys && exec \"$@\"";

    @ParameterizedTest
    @EnumSource
    void offersFollowTheHost(HostOffersProgram.Scenario scenario, @TempDir Path directory)
            throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/usr/bin/unshare")), "there is no unshare");
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "sh", "-c", NETWORK, "sh"));
        if (scenario == HostOffersProgram.Scenario.WITHOUT_CAPABILITY) {
            command.addAll(List.of("unshare", "--mount", "sh", "-c", READ_ONLY_SETTINGS, "sh"));
            command.addAll(List.of("setpriv", "--bounding-set", "-net_admin", "--inh-caps", "-net_admin"));
        }
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                HostOffersProgram.class.getName(),
                scenario.name(),
                directory.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
