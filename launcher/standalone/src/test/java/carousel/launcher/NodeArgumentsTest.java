package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.launcher.NodeArguments.Request;
import carousel.launcher.NodeArguments.UsageException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NodeArgumentsTest {
    @Test
    void usesDefaultsWithoutArguments() throws Exception {
        NodeArguments arguments = NodeArguments.parse();
        assertEquals(Request.RUN, arguments.request());
        assertNull(arguments.configuration());
        assertNull(arguments.nodeName());
        assertNull(arguments.state());
        assertFalse(arguments.parentPipe());
    }

    @Test
    void everyOptionIsRead() throws Exception {
        NodeArguments expected = new NodeArguments(
                Request.RUN,
                Path.of("/etc/corosync.conf"),
                "node2",
                Path.of("s"),
                Path.of("e"),
                Path.of("d"),
                Path.of("p"),
                "corosync",
                true);
        assertEquals(
                expected,
                NodeArguments.parse(
                        "-f",
                        "-c",
                        "/etc/corosync.conf",
                        "--node",
                        "node2",
                        "--state",
                        "s",
                        "--etc",
                        "e",
                        "--deploy",
                        "d",
                        "-l",
                        "p",
                        "--process-name",
                        "corosync",
                        "--parent-pipe"));
        assertEquals(
                expected,
                NodeArguments.parse(
                        "--parent-pipe",
                        "--process-name=corosync",
                        "--state=s",
                        "--deploy=d",
                        "-l",
                        "p",
                        "--etc=e",
                        "--node=node2",
                        "--configuration=/etc/corosync.conf"));
    }

    @Test
    void helpAndVersionStartNothing() throws Exception {
        for (String word : new String[] {"-h", "--help"}) {
            assertEquals(Request.HELP, NodeArguments.parse("-c", "f", word).request());
        }
        for (String word : new String[] {"-v", "-V", "--version"}) {
            assertEquals(Request.VERSION, NodeArguments.parse(word).request());
        }
    }

    @Test
    void theUsageNamesEveryOption() {
        for (String option : new String[] {
            "-c",
            "--configuration",
            "--node",
            "--state",
            "--etc",
            "--deploy",
            "--process-name",
            "--parent-pipe",
            "-l",
            "-f",
            "-t",
            "-h",
            "--help",
            "-v",
            "-V",
            "--version"
        }) {
            assertTrue(NodeArguments.USAGE.contains(option), option);
        }
    }

    @Test
    void reportsInvalidArguments() {
        assertEquals("unknown option \"--foo\"", usageError("--foo"));
        assertEquals("unknown option \"corosync.conf\"", usageError("corosync.conf"));
        assertEquals("unknown option \"--nodes=x\"", usageError("--nodes=x"));
        assertEquals("-c needs a value", usageError("--parent-pipe", "-c"));
        assertEquals("--parent-pipe takes no value", usageError("--parent-pipe=yes"));
    }

    private static String usageError(String... words) {
        return String.valueOf(assertThrows(UsageException.class, () -> NodeArguments.parse(words))
                .getMessage());
    }
}
