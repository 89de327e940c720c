package carousel.service.maglev.internal.common.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the hook and the bird.conf of docs/features/load-balancer.md with a real BIRD, in namespaces of their own. */
class BirdHookTest {
    private static final String SCENARIO = """
            PATH=$PATH:/usr/sbin
            mount -t tmpfs tmpfs /run
            mkdir /run/bird
            ip link add maglev type veth peer name uplink
            ip address add 10.77.0.1/24 dev uplink
            ip link set maglev up
            ip link set uplink up
            bird -c bird.conf
            routes() { birdc show route | grep -o '^[12][0-9a-f.:]*/[0-9]*' | sort | xargs; }
            expect() { until [ "$(routes)" = "$*" ]; do sleep 0.1; done; }
            set -x
            sh hook announce 192.0.2.10
            sh hook announce 2001:db8:f::10
            sh hook announce 2001:db8:f::10
            expect 192.0.2.10/32 2001:db8:f::10/128
            sh hook withdraw 192.0.2.10
            sh hook withdraw 192.0.2.10
            expect 2001:db8:f::10/128
            # The device of a killed node loses its carrier.
            ip link set uplink down
            expect
            echo nonsense > /run/bird/maglev-other.conf
            if sh hook announce 192.0.2.10; then exit 1; fi
            """;

    @TempDir
    Path directory;

    /** Copies the page's code block that begins with this line into a file. */
    private void extract(String firstLine, String file) throws IOException {
        String block = Files.readAllLines(Path.of("../../docs/features/load-balancer.md")).stream()
                .dropWhile(line -> !line.equals("    " + firstLine))
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
        Files.writeString(directory.resolve(file), block.stripIndent() + "\n");
    }

    @Test
    void announcesAndWithdrawsBothIpVersionsAndReportsFailure() throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/usr/sbin/bird")), "the package bird2 is not installed");
        extract("#!/bin/sh", "hook");
        extract("protocol device {}", "bird.conf");
        Files.writeString(directory.resolve("scenario"), SCENARIO);
        String command = "timeout -s KILL 60 unshare --net --mount --pid --fork --kill-child sh -e scenario";
        Process process = new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
