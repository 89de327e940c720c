package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.launcher.NodeArguments.Request;
import carousel.text.command.CommandFailure;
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
        assertEquals("carousel-node: unrecognized option '--foo'", usageError("--foo"));
        assertEquals("carousel-node: unexpected argument 'corosync.conf'", usageError("corosync.conf"));
        assertEquals("carousel-node: unrecognized option '--nodes'", usageError("--nodes=x"));
        assertEquals("carousel-node: unrecognized option '--et'", usageError("--et", "x"));
        assertEquals("carousel-node: option requires an argument -- 'c'", usageError("--parent-pipe", "-c"));
        assertEquals(
                "carousel-node: option '--parent-pipe' doesn't allow an argument", usageError("--parent-pipe=yes"));
    }

    private static String usageError(String... words) {
        return String.valueOf(assertThrows(CommandFailure.class, () -> NodeArguments.parse(words))
                .getMessage());
    }
}
