package carousel.service.maglev.internal.balancer.plane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real packets through the kernel, in a network of their own. */
class TunPlaneTest {
    @ParameterizedTest
    @ValueSource(strings = {"ByNetty", "ByJna"})
    void packetsGoThroughTheKernelToBackends(String calls) throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/dev/net/tun")), "there is no /dev/net/tun");
        assumeTrue(Files.exists(Path.of("/usr/bin/unshare")), "there is no unshare");
        Process process = new ProcessBuilder(
                        "unshare",
                        "--net",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dio.netty.transport.noNative=" + calls.equals("ByJna"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        TunProgram.class.getName(),
                        calls)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertEquals(
                "done", output.strip().lines().reduce((first, second) -> second).orElse(""), output);
    }
}
