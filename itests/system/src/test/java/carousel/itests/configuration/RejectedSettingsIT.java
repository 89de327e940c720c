package carousel.itests.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A settings file that the node rejects turns its feature off, so neither the check nor the status may pass. */
class RejectedSettingsIT {
    private static final Path FULL = Path.of(System.getProperty("full.dir"));
    private static final String CONFIGURATION = """
            system {
              sched_rr: no
            }
            totem {
              version: 2
              cluster_name: settings
            }
            nodelist {
              node {
                name: one
                nodeid: 1
                ring0_addr: 127.0.0.119
              }
            }
            """;

    @TempDir
    Path directory;

    private static String doctor(NodeProcess node) throws Exception {
        try {
            return node.shell("doctor --json");
        } catch (IOException fault) {
            return String.valueOf(fault.getMessage());
        }
    }

    @Test
    void passwordThatAllUsersCanReadFailsTheCheckAndIsAFault() throws Exception {
        String configuration = Files.writeString(directory.resolve("corosync.conf"), CONFIGURATION)
                .toString();
        NodeProcess node =
                new NodeProcess(FULL, directory.resolve("node"), List.of(), "-c", configuration, "--node", "one");
        try {
            Path etc = directory.resolve("node/etc");
            Path settings = Files.writeString(directory.resolve("next"), "webhook.secret = abcdefgh\n");
            Files.setPosixFilePermissions(settings, PosixFilePermissions.fromString("rw-r--r--"));
            settings = Files.move(settings, etc.resolve("carousel.notify.cfg"));
            Await.until("the status reports the file", () -> doctor(node).contains("settings_rejected"));
            String program = FULL.resolve("bin/carousel-check").toString();
            ProgramRun check =
                    ProgramRun.of(directory, List.of(program, "--node", "one", "--etc", etc.toString(), configuration));
            assertEquals(8, check.status(), check::toString);
            assertTrue(check.errors().contains("all users can read its password"), check::toString);

            Files.delete(settings);
            Await.until("the fault has gone", () -> !doctor(node).contains("settings_rejected"));
        } finally {
            node.close();
        }
    }
}
