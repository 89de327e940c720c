package carousel.itest.simulator.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FaultTableTest {
    private static final Pattern GAP = Pattern.compile("longest gap ([0-9.]+) s");

    @TempDir
    Path directory = Path.of("");

    private static ProgramRun succeed(String options) {
        ProgramRun run = ProgramRun.of(options.split(" ", -1));
        assertEquals(0, run.status(), run.toString());
        return run;
    }

    private static double longestGapSeconds(ProgramRun run) {
        Matcher gap = GAP.matcher(run.out());
        assertTrue(gap.find(), run.out());
        return Double.parseDouble(gap.group(1));
    }

    @Test
    @Tag("long")
    void fiveNodesMeetEveryLimit() {
        succeed("--fault-table --no-baseline");
    }

    /** The script of CI adds 64 nodes, which take too long for every build. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3|poweroff,pair,flap,slow
            16|poweroff,bridge
            """)
    void limitsDoNotDependOnTheClusterSize(int nodes, String faults) {
        succeed("--fault-table --no-baseline --nodes " + nodes + " --fault " + faults);
    }

    /** The script of CI adds the other faults. */
    @Test
    void tolerantTimesStallAtMostAQuarterLongerThanCorosyncsTiming() {
        succeed("--fault-table --tolerant --nodes 3 --minutes 0.3 --fault poweroff,slow,no-data-out,restart-cut");
    }

    /** The script of CI adds larger rings. */
    @ParameterizedTest
    @CsvSource({"3, 1", "5, 2", "8, 4"})
    @Tag("long")
    void tolerantNodesSurviveWhatCorosyncsTimingSurvives(int nodes, int seed) {
        String table = succeed("--tolerance-table --nodes " + nodes + " --seed " + seed)
                .out();

        assertFalse(table.contains(" 0 ms"), "nothing was compared:\n" + table);
    }

    /** With five nodes, Corosync's token and consensus timeouts add up to 10.89 s. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"1,2,3,4,5", "5", "1"})
    void ringWithADaemonEvictsOnCorosyncsSchedule(String daemons) {
        assertEquals(10.89, longestGapSeconds(succeed("--fault poweroff --minutes 0.25 --daemons " + daemons)), 0.3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pair", "lossy"})
    void mixedRingStallsLessThanARingOfDaemons(String fault) {
        String options = "--fault " + fault + " --minutes 0.5 --daemons ";
        assertTrue(longestGapSeconds(succeed(options + "5")) < longestGapSeconds(succeed(options + "1,2,3,4,5")));
    }

    @Test
    void missedLimitFailsTheTable() {
        // In six seconds, one eviction is a stall of more than 20 %.
        ProgramRun run = ProgramRun.of("--fault-table", "--fault", "poweroff", "--minutes", "0.1");
        assertEquals(1, run.status(), run.toString());
        assertTrue(run.out().contains("MISSED, seed 1"), run.out());
    }

    @Test
    void printedScenarioRepeatsTheRun() throws IOException {
        String options = "--links --minutes 0.7 --seed 3";
        Path file = Files.writeString(
                directory.resolve("scenario"),
                succeed(options + " --print-scenario").out());
        assertEquals(
                succeed(options).out().lines().skip(2).toList(),
                succeed("--seed 3 --scenario " + file).out().lines().skip(2).toList());
    }

    @Test
    void logContainsPacketsAndLogLinesOfTheLinkLayer() throws IOException {
        Path log = directory.resolve("log");
        succeed("--fault crash --nodes 3 --minutes 0.05 --log " + log);
        String text = Files.readString(log);
        assertTrue(text.contains("1 > 2  knet link 0: "), "no packet of knet");
        assertTrue(text.contains("# node 1 INFO [KNET] link: host: 3 link: 0 is down"), "no log line");
        assertTrue(text.contains("  commit token ring "), "no datagram");
    }
}
