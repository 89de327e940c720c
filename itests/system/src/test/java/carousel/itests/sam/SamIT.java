package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the applications in a node's corosync.conf across starts, reloads, supervisor updates and stops. */
class SamIT {
    private static final Pattern APPLICATION = Pattern.compile(
            "\"name\": \"([^\"]+)\", \"state\": \"([^\"]+)\", \"instance\": (\\d+), \"process_id\": (\\d+)");

    private static final String APPLICATIONS = """
            	application {
            		name: stays
            		command: sleep 1001
            		cmap: yes
            	}
            	application {
            		name: changes
            		command: sleep 1002
            	}
            	application {
            		name: goes
            		command: sleep 1003
            	}
            	application {
            		name: wrong
            		command: no-such-program
            	}
            """;

    @TempDir
    Path directory;

    private NodeProcess node;

    /** One application in the output of {@code carousel:sam}. */
    record Application(String state, int instance, long processId) {}

    @BeforeEach
    void start() throws IOException, InterruptedException {
        node = SingleNodeCluster.start(directory, section(APPLICATIONS));
    }

    private void configure(String applications) throws IOException {
        SingleNodeCluster.configure(directory, section(applications));
    }

    private static String section(String applications) {
        return "sam {\n" + applications + "}\n";
    }

    @AfterEach
    void end() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    private Map<String, Application> applications() throws IOException {
        return applications(node);
    }

    static Map<String, Application> applications(NodeProcess node) throws IOException {
        Matcher matcher = APPLICATION.matcher(node.shell("carousel:sam --json"));
        Map<String, Application> applications = new TreeMap<>();
        while (matcher.find()) {
            applications.put(
                    matcher.group(1),
                    new Application(
                            matcher.group(2), Integer.parseInt(matcher.group(3)), Long.parseLong(matcher.group(4))));
        }
        return applications;
    }

    private Map<String, Application> awaitRunning(String... names) throws InterruptedException, IOException {
        Await.until(List.of(names) + " run", () -> {
            Map<String, Application> present = applications();
            for (String name : names) {
                if (!present.containsKey(name) || !present.get(name).state().equals("running")) {
                    throw new IllegalStateException(present.toString());
                }
            }
            return true;
        });
        return applications();
    }

    private static boolean isAlive(long processId) {
        return ProcessHandle.of(processId).map(ProcessHandle::isAlive).orElse(false);
    }

    private static void awaitEnd(Map<String, Application> applications) throws InterruptedException {
        Await.until(
                "no application is left",
                () -> applications.values().stream()
                        .noneMatch(application -> application.processId() > 0 && isAlive(application.processId())));
    }

    @Test
    @Essential
    void reloadAffectsOnlyChangedApplications() throws Exception {
        Map<String, Application> before = awaitRunning("stays", "changes", "goes");
        assertEquals(new Application("failed", 0, 0), before.get("wrong"));
        String rejection = "The settings of application wrong are rejected: there is no program no-such-program in ";
        Await.until("the rejection is logged", () -> node.log().contains(rejection));
        configure(APPLICATIONS
                .replace("sleep 1002", "sleep 1004")
                .replace("name: goes", "name: comes")
                .replace("no-such-program", "sleep 1005"));
        node.shell("carousel:reload");
        Map<String, Application> after = awaitRunning("stays", "changes", "comes", "wrong");
        assertEquals(before.get("stays"), after.get("stays"));
        Await.until(
                "the changed one has its next instance",
                () -> applications().get("changes").instance() == 2);
        assertFalse(isAlive(before.get("changes").processId()));
        Await.until(
                "the one that is not configured any more is gone",
                () -> !applications().containsKey("goes"));
        assertFalse(isAlive(before.get("goes").processId()));
        // invalid new settings leave the running application unchanged
        configure(APPLICATIONS.replace("sleep 1001", "/no/such/program"));
        IOException failure = assertThrows(IOException.class, () -> node.shell("carousel:reload"));
        assertTrue(failure.toString().contains("This host rejects application stays"), failure::toString);
        Await.until("the next rejection is logged", () -> node.log().contains("there is no program /no/such/program."));
        assertEquals(before.get("stays"), applications().get("stays"));
    }

    @Test
    void shellStartsStopsAndFailsApplications() throws Exception {
        awaitRunning("stays", "changes", "goes");
        assertEquals("stays is stopped", node.shell("carousel:sam stop stays"));
        assertEquals(new Application("stopped", 1, 0), applications().get("stays"));
        assertEquals("stays is started", node.shell("carousel:sam start stays"));
        assertEquals(2, awaitRunning("stays").get("stays").instance());
        String keys = node.shell("carousel:cmapctl resources.process.");
        assertTrue(keys.contains(".state (str) = running"), keys);
        assertEquals("stays is marked as failed", node.shell("carousel:sam fail stays"));
        assertEquals(new Application("failed", 2, 0), applications().get("stays"));
        keys = node.shell("carousel:cmapctl resources.process.");
        assertTrue(keys.contains(".state (str) = failed"), keys);
        assertTrue(node.shell("carousel:cmapctl -m stats stats.sam.").contains("stats.sam.stays.state (str) = failed"));
    }

    @Test
    void applicationsSurviveSupervisorUpdate() throws Exception {
        Map<String, Application> before = awaitRunning("stays", "changes", "goes");
        for (int i = 0; i < 3; i++) {
            node.shell("felix:update carousel.service.sam "
                    + NamespaceRing.jar("carousel.service.sam").toUri());
            // The new supervisor lists an invalid application only after it has read the section.
            Await.untilAsserted("all applications are listed as before", () -> assertEquals(before, applications()));
        }
        ProcessHandle.of(before.get("stays").processId()).orElseThrow().destroyForcibly();
        Await.until("it is watched as before", () -> applications().get("stays").instance() == 2);
    }

    @Test
    void killsHundredApplicationsWhenNodeIsKilled() throws Exception {
        String[] names =
                IntStream.range(0, 100).mapToObj(number -> "number" + number).toArray(String[]::new);
        configure(Stream.of(names)
                .map("\tapplication {\n\t\tname: %s\n\t\tcommand: sleep 1006\n\t}\n"::formatted)
                .collect(Collectors.joining()));
        node.shell("carousel:reload");
        Map<String, Application> before = awaitRunning(names);
        node.kill();
        awaitEnd(before);
    }

    @Test
    void stopsApplicationsWhenNodeStops() throws Exception {
        Map<String, Application> before = awaitRunning("stays", "changes", "goes");
        assertEquals(0, node.stop(), () -> node.log());
        assertTrue(before.values().stream().noneMatch(application -> isAlive(application.processId())));
    }
}
