package carousel.shell.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.log.RecentLog;
import carousel.itest.doubles.FakeCmap;
import carousel.shell.internal.command.Services;
import carousel.shell.internal.support.TestShell;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LogCommandsTest {
    private static final List<RecentLog.Line> LINES = List.of(
            new RecentLog.Line(1, 5, "warning", "KNET", "link down"),
            new RecentLog.Line(2, 6, "info", "MAIN", "first\nsecond \033[2J"));

    private final FakeCmap cmap = new FakeCmap();

    /** After the first two lines, the log skips to line 10. */
    private final RecentLog log = (after, max) ->
            after == 0 ? LINES : List.of(new RecentLog.Line(Math.max(10, after + 1), 7, "info", "CPG", "later"));

    private final Services services = new Services() {
        @Override
        public <T> Optional<T> find(Class<T> type) {
            return Stream.of(cmap, log).filter(type::isInstance).map(type::cast).findFirst();
        }
    };

    private final TestShell shell = new TestShell(Stream.concat(
                    new LogCommands(services, ZoneOffset.UTC).builtins().stream(),
                    new LogLevels(services).builtins().stream())
            .toList());

    @AfterEach
    void close() {
        shell.close();
    }

    @Test
    void selectsLinesByLevelSubsystemAndCount() throws Exception {
        for (String line : List.of("log:display -l WARN", "log:display -n 1 knet", "felix:log 3 warn")) {
            shell.prints(line, "Jan 01 00:00:00.005 warning [KNET  ] link down\n");
        }
        shell.prints("log 1", "Jan 01 00:00:00.006 info    [MAIN  ] first\n    second \\x1b[2J\n");
    }

    @Test
    void tailPrintsNewLinesAndReportsSkippedOnes() throws Exception {
        assertEquals(
                new TestShell.Outcome(
                        0,
                        "Jan 01 00:00:00.007 info    [CPG   ] later\n",
                        "(7 lines were skipped because the log grows too fast)\n"),
                shell.run("log:tail -n 0 | head -1"));
    }

    @Test
    void satelliteDoesNotChangeTheLevelOfItsParent() throws Exception {
        cmap.icmap.put("runtime.satellite.parent", CmapValue.of("1"));
        shell.fails("log:set debug", 1, "A satellite takes its log levels");
        assertEquals(1, cmap.icmap.size());
    }

    @Test
    void subsystemInheritsTheLevelUntilItHasItsOwn() throws Exception {
        shell.prints(
                "log:set WARN; log:set debug knet; log:get | tail -2",
                "ROOT       warning  warning\nKNET       debug    debug\n");
        assertEquals(CmapValue.of("on"), cmap.icmap.get("logging.logger_subsys.KNET.debug"));
        shell.prints("log:set default KNET; log:get KNET | tail -1", "KNET       warning  warning\n");
        shell.fails("log:set loud", 1, "log:set: invalid level \"loud\"");
    }
}
