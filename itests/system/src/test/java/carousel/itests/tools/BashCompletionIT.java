package carousel.itests.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types lines with a Tab into an interactive bash, and compares what they become. */
class BashCompletionIT {
    private static final Path DISTRIBUTION = Path.of(System.getProperty("full.dir"));

    @TempDir
    Path directory;

    /** @param lines the arguments of {@code carousel} before the Tab, and after it */
    private void assertCompletes(Map<String, String> lines) throws Exception {
        Map<String, String> sorted = new TreeMap<>(lines);
        // The link stands for the one that the packages install.
        Files.createSymbolicLink(directory.resolve("completion"), DISTRIBUTION.resolve("bin/bash-completion.sh"));
        StringBuilder keys = new StringBuilder("""
                unset HISTFILE
                CAROUSEL_COMPLETION_TIMEOUT=120
                carousel() { echo "$*"; }
                """).append("cd '" + directory + "' && . ./completion\n");
        sorted.keySet().forEach(line -> keys.append("carousel ").append(line).append("\t\n"));
        Path input = Files.writeString(directory.resolve("keys"), keys);
        ProgramRun run = ProgramRun.of(
                directory,
                List.of("sh", "-c", "INPUTRC=/dev/null exec setsid -w bash --norc -i < \"$0\"", input.toString()),
                300);
        assertEquals(List.copyOf(sorted.values()), run.output().lines().toList(), run::toString);
    }

    @Test
    void completesCommandsAndOptionsWithoutANode() throws Exception {
        Files.writeString(directory.resolve("new cluster.conf"), "");
        assertCompletes(Map.of(
                "doc", "doctor",
                "bundle:di", "bundle:diag",
                "cluster rot", "cluster rotate-key",
                "cluster init --clu", "cluster init --cluster-name",
                "cluster token --wai", "cluster token --wai",
                "cluster apply new", "cluster apply new cluster.conf",
                "maglev --state /nowhere dra", "maglev --state /nowhere drain",
                "links --state /nowhere x", "links --state /nowhere x",
                "node --proc", "node --process-name"));
    }

    @Test
    void completesTheNamesOfARunningNodeAndQuotesThem() throws Exception {
        NodeProcess node = new NodeProcess(DISTRIBUTION, directory.resolve("home"), List.of());
        try {
            node.awaitMembers(1);
            node.shell("cpg join 'a$(id)'");
            String state = " --state " + node.state() + " ";
            assertCompletes(Map.of(
                    "cpg" + state + "members a", "cpg" + state + "members a$(id)",
                    "bundle:diag" + state + "carousel.eng", "bundle:diag" + state + "carousel.engine"));
        } finally {
            node.close();
        }
    }
}
