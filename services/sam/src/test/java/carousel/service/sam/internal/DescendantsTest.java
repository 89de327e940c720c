package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.ApplicationStatus.State;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real applications with a descendant that has neither their session, nor their environment, nor a parent. */
@Timeout(120)
class DescendantsTest {
    /** Prints the pid of the daemon once it has detached, and waits for that. */
    private static final String DAEMON = """
            rm -f detached
            (setsid env -i /bin/sh -c 'echo $$; : > detached; exec /bin/sleep 600' &)
            until [ -e detached ]; do sleep 0.01; done
            """;

    /** Leaves the last line in the pipe until after the server's exit, as any reader can on a busy machine. */
    private static final String SLOW_READER = """
            $| = 1;
            print scalar <STDIN>;
            sleep 2;
            print while <STDIN>;
            """;

    /** Blocks SIGTERM at the end of its input, as a shell does while it starts a command, or to read a signalfd. */
    private static final String BLOCKING_READER = """
            use POSIX;
            $| = 1;
            my $term = POSIX::SigSet->new(SIGTERM);
            sigprocmask(SIG_BLOCK, $term);
            my $mask = pack 'Q', 1 << SIGTERM - 1;
            my $signals = @ARGV && syscall((uname)[4] eq 'aarch64' ? 74 : 289, -1, $mask, 8, 0);
            print scalar <STDIN>;
            my @rest = <STDIN>;
            $signals ? POSIX::read($signals, my $info, 128) : sleep 1;
            sigprocmask(SIG_UNBLOCK, $term);
            print @rest;
            """;

    @TempDir
    Path directory;

    private RealSupervision node;

    @BeforeEach
    void start() throws IOException {
        node = new RealSupervision(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private String command(String afterDaemon) throws IOException {
        return "command: sh " + Files.writeString(directory.resolve("app.sh"), DAEMON + afterDaemon);
    }

    private long daemon(int instance) throws Exception {
        node.await(() -> node.output().size() >= instance);
        return Long.parseLong(node.output().get(instance - 1));
    }

    /** Returns false for a zombie too, which an init process may be slow to reap. */
    private static boolean runs(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    @Test
    void stopCompletesOnlyAfterTheDaemonHasExitedEvenAcrossAnUpdate() throws Exception {
        node.configure(command("exec sleep 600"));
        long daemon = daemon(1);
        long main = node.status().processId();
        node.update();
        assertEquals(main, node.status().processId());
        assertTrue(runs(daemon));
        node.restart();
        assertFalse(runs(daemon));
        assertFalse(runs(main));
        assertEquals("", node.status().lastFailure());
    }

    /** The wrapper exits on SIGTERM, long before its child has saved. */
    @ParameterizedTest
    @ValueSource(strings = {"", "setsid"})
    void plannedStopWaitsForAChildThatIsStillSaving(String launcher) throws Exception {
        Path server = Files.writeString(directory.resolve("server.sh"), """
                trap 'sleep 1; echo saved; exit' TERM
                echo ready
                while :; do sleep 0.05; done 2> /dev/null
                """);
        Path wrapper = Files.writeString(directory.resolve("app.sh"), launcher + " sh " + server + " & wait");
        node.configure("command: sh " + wrapper);
        node.await(() -> node.output().contains("ready"));
        node.stop();
        assertEquals(List.of("ready", "saved"), node.output());
        assertEquals(List.of(), kills());
    }

    /** The server logs while it saves, which fails if its reader has exited. The last reader needs time after that. */
    @ParameterizedTest
    @CsvSource(delimiter = ':', textBlock = """
            TERM : $server | cat
            TERM : $server 2>&1 | tee /dev/null | sh -c 'head -n 1; rest=$(cat); sleep 0.5; echo "$rest"'
            TERM : mkfifo log; cat < log & exec $server > log
            TERM : mkfifo log; cat log & exec $server > log
            TERM : exec bash -c "exec > >(cat); trap 'wait; exit' TERM; $server & wait \\$!"
            TERM : exec bash -c "exec > >(exec $slow); trap 'wait; exit' TERM; $server & wait \\$!"
            TERM : $server | $blocking
            TERM : $server | $blocking signalfd
            TERM : sleep 600 | $server
            TERM : setsid sh -c "$server | cat" & wait
            INT  : $server | cat & wait
            """)
    void plannedStopEndsAPipelineFromItsFirstProcess(String signal, String pipeline) throws Exception {
        Path server = Files.writeString(directory.resolve("server.pl"), """
                $| = 1;
                $SIG{TERM} = $SIG{INT} = sub { select undef, undef, undef, 0.5; print "saved\\n"; exit };
                print "ready\\n";
                sleep 1 while 1;
                """);
        Path slow = Files.writeString(directory.resolve("slow.pl"), SLOW_READER);
        Path blocking = Files.writeString(directory.resolve("blocking.pl"), BLOCKING_READER);
        Path wrapper = Files.writeString(
                directory.resolve("app.sh"),
                "server='perl %s' slow='perl %s' blocking='perl %s'\n%s".formatted(server, slow, blocking, pipeline));
        node.configure("command: sh " + wrapper, "warn_signal: " + signal);
        node.await(() -> node.output().contains("ready"));
        node.stop();
        assertEquals(List.of("ready", "saved"), node.output());
        assertEquals(List.of(), kills());
    }

    /** Such a pipeline keeps the standard input of a server open. */
    @ParameterizedTest
    @ValueSource(strings = {"tail -f /dev/null", "sleep 600"})
    void plannedStopSignalsAReaderThatHasNoInputAndNoHandler(String writer) throws Exception {
        Path server = Files.writeString(directory.resolve("server.pl"), """
                $| = 1;
                print "ready\\n";
                sleep 1 while 1;
                """);
        Path wrapper = Files.writeString(directory.resolve("app.sh"), writer + " | perl " + server);
        node.configure("command: sh " + wrapper, "stop_timeout: 30000");
        node.await(() -> node.output().contains("ready"));
        node.stop();
        assertEquals(List.of(), kills());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "USR1"})
    void plannedStopLetsAReaderWithAPortSaveTheFirstOutputOfItsWriter(String signal) throws Exception {
        Path writer = Files.writeString(directory.resolve("writer.pl"), """
                $SIG{TERM} = $SIG{USR1} = sub { print "saved\\n"; exit };
                mkdir "writing";
                sleep 1 while 1;
                """);
        Path reader = Files.writeString(directory.resolve("reader.pl"), """
                use IO::Socket;
                $| = 1;
                my $socket = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 1) or die $!;
                select undef, undef, undef, 0.01 until -d "writing";
                print "ready\\n";
                my @lines = <STDIN>;
                select undef, undef, undef, 0.5;
                print @lines;
                """);
        Path wrapper = Files.writeString(
                directory.resolve("app.sh"), "cd %s; perl %s | perl %s".formatted(directory, writer, reader));
        node.configure("command: sh " + wrapper, "warn_signal: " + signal);
        node.await(() -> node.output().contains("ready"));
        node.stop();
        assertEquals(List.of("ready", "saved"), node.output());
        assertEquals(List.of(), kills());
    }

    @Test
    void wrapperOfAPipelineGetsTheSignalBeforeItsChild() throws Exception {
        Files.writeString(directory.resolve("PrintKills.pm"), """
                *CORE::GLOBAL::kill = sub { print "$_\\n" for @_[1 .. $#_]; CORE::kill @_ };
                1;
                """);
        Path wrappers = Files.writeString(directory.resolve("wrappers.sh"), """
                echo $$
                if [ "$1" -gt 1 ]; then sh "$0" $(($1 - 1)); else sh -c 'echo $$; exec sleep 600' | cat; fi
                exit
                """);
        Process outermost = new ProcessBuilder("setsid", "sh", wrappers.toString(), "8").start();
        List<String> parentsFirst = outermost.inputReader().lines().limit(9).toList();
        List<ProcessHandle> descendants = outermost.descendants().toList();
        try {
            Path script =
                    Path.of(DescendantsTest.class.getResource("/stop-order.pl").toURI());
            Process sender = new ProcessBuilder(
                            "perl", "-I" + directory, "-MPrintKills", script.toString(), "TERM", "-" + outermost.pid())
                    .start();
            assertEquals(parentsFirst, sender.inputReader().readAllLines());
        } finally {
            outermost.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void processesThatFeedEachOtherDoNotWaitForEachOther() throws Exception {
        Path wrapper = Files.writeString(
                directory.resolve("app.sh"), "mkfifo back; cat <> back | { echo ready >&2; exec cat; } > back");
        node.configure("command: sh " + wrapper, "stop_timeout: 30000");
        node.await(() -> node.output().contains("ready"));
        node.stop();
        assertEquals(List.of(), kills());
    }

    @Test
    void killOfAChildThatOutlivesItsTimeIsReported() throws Exception {
        Path wrapper = Files.writeString(
                directory.resolve("app.sh"), "sh -c 'trap \"\" TERM; echo $$; exec sleep 600' & wait");
        node.configure("command: sh " + wrapper, "stop_timeout: 500");
        long child = daemon(1);
        node.stop();
        assertFalse(runs(child));
        assertEquals(1, kills().size());
    }

    /** The shell makes a background job ignore SIGINT, so the helper would otherwise get no request to stop. */
    @Test
    void helperThatIgnoresTheStopSignalDoesNotDelayTheStop() throws Exception {
        Path wrapper = Files.writeString(
                directory.resolve("app.sh"),
                "sh -c 'echo $$; exec sleep 600' & exec perl -e '$SIG{INT} = sub { exit }; $| = 1; print \"1\\n\"; sleep 600'");
        node.configure("command: sh " + wrapper, "warn_signal: INT", "stop_timeout: 30000");
        long helper = Math.max(daemon(1), daemon(2));
        node.stop();
        assertFalse(runs(helper));
        assertEquals(List.of(), kills());
    }

    /** The server needs longer than the time between two polls of the supervisor. */
    @ParameterizedTest
    @CsvSource(delimiter = ':', textBlock = """
            TERM : $server TERM
            USR1 : $server USR1
            USR1 : setsid $server TERM
            TERM : $server TERM | cat
            """)
    void serverSavesBeforeTheRestartWhenItsWrapperExits(String signal, String job) throws Exception {
        Path server = Files.writeString(directory.resolve("server.pl"), """
                $| = 1;
                $SIG{$ARGV[0]} = sub { select undef, undef, undef, 1.2; print "saved\\n"; exit };
                print "ready\\n";
                sleep 1 while 1;
                """);
        Path wrapper = Files.writeString(directory.resolve("app.sh"), """
                server='perl %s'
                [ ! -e started ] || { echo restarted; exec sleep 600; }
                : > started
                %s &
                until grep -q ready output.log; do sleep 0.01; done
                exit 3
                """.formatted(server, job));
        node.configure("command: sh " + wrapper, "warn_signal: " + signal, "stop_timeout: 30000");
        node.await(() -> node.output().contains("restarted"));
        assertEquals(List.of("ready", "saved", "restarted"), node.output());
        assertEquals("exited with status 3", node.status().lastFailure());
        assertEquals(List.of(), kills());
    }

    /** Returns a command that exits, and leaves a child which prints its pid and only logs SIGTERM. */
    private String commandWithStubbornChild() throws IOException {
        return "command: sh " + Files.writeString(directory.resolve("app.sh"), """
                perl -e '$| = 1; $SIG{TERM} = sub { print "warned\\n" }; print "$$\\n"; sleep 1 while 1' &
                until [ -s output.log ]; do sleep 0.01; done
                exit 3
                """);
    }

    @Test
    void childOfAnExitedWrapperIsKilledAfterItsTimeAndReported() throws Exception {
        node.configure(commandWithStubbornChild(), "recovery: quit", "stop_timeout: 1000");
        long child = daemon(1);
        node.await(() -> node.status().state() == State.FAILED);
        assertFalse(runs(child));
        assertEquals(
                "exited with status 3, and was killed, because it did not stop within 1 s",
                node.status().lastFailure());
        assertEquals(
                List.of(Problem.Severity.NOTE),
                kills().stream().map(Problem::severity).toList());
    }

    @Test
    void guardKillsTheChildOfAnExitedWrapperWhenTheLeaseEnds() throws Exception {
        node.setLease(600_000);
        node.configure(commandWithStubbornChild(), "singleton: yes", "stop_timeout: 600000");
        long child = daemon(1);
        node.await(() -> node.output().contains("warned") && node.status().state() == State.STOPPING);
        assertTrue(runs(child));
        CompletableFuture<Void> disk = new CompletableFuture<>();
        node.blockPlacement(disk);
        CompletableFuture<Void> blocked = node.submit(supervisor -> disk.join());
        try {
            node.setLease(300);
            node.await(() -> !runs(child));
        } finally {
            disk.complete(null);
        }
        blocked.join();
        node.await(() -> kills().size() == 1);
    }

    private List<Problem> kills() {
        return node.problems().stream()
                .filter(problem -> problem.kind().equals("application_killed"))
                .toList();
    }

    @Test
    void recognisesACommandThatGoesIntoTheBackground() throws Exception {
        node.configure(command("exit 0"), "singleton: yes", "restart_limit: 1");
        long first = daemon(1);
        long second = daemon(2);
        assertFalse(runs(first), "two copies never run together");
        node.await(() -> node.status().state() == State.FAILED);
        assertFalse(runs(second));
        assertEquals(
                "went into the background, so its processes were stopped",
                node.status().lastFailure());
    }

    @Test
    void guardKillsTheDaemonWhenTheLeaseEndsWithoutTheSupervisor() throws Exception {
        node.setLease(600_000);
        node.configure(command("trap '' TERM; exec sleep 600"), "singleton: yes");
        long daemon = daemon(1);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        node.blockPlacement(disk);
        CompletableFuture<Void> blocked = node.submit(supervisor -> disk.join());
        try {
            node.setLease(300);
            node.await(() -> !runs(daemon));
        } finally {
            disk.complete(null);
        }
        blocked.join();
    }

    /** The guard kills the main process and then signals the subreaper, which may be exiting by then. */
    @Test
    void subreaperKeepsTheExitStatusIfItIsSignalledWhileItExits() throws Exception {
        Path script = Path.of(DescendantsTest.class.getResource("/reaper.pl").toURI());
        for (int attempt = 0; attempt < 100; attempt++) {
            Process reaper =
                    new ProcessBuilder("sh", "-c", "sleep 600 & exec perl $0 wait $! TERM", script.toString()).start();
            BufferedReader reports = reaper.errorReader();
            ProcessHandle.of(Long.parseLong(reports.readLine())).orElseThrow().destroyForcibly();
            reports.readLine();
            while (reaper.isAlive()) {
                reaper.toHandle().destroy();
            }
            assertEquals(137, reaper.waitFor());
        }
    }

    /** On a busy machine, a stop can reach the main process while it still has the subreaper's signal handler. */
    @Test
    void mainProcessObeysAStopThatArrivesRightAfterTheFork() throws Exception {
        Files.writeString(directory.resolve("EarlyStop.pm"), """
                *CORE::GLOBAL::fork = sub { my $pid = CORE::fork; kill 'TERM', $$ if $pid == 0; $pid };
                1;
                """);
        Path script = Path.of(DescendantsTest.class.getResource("/reaper.pl").toURI());
        String prctl = System.getProperty("os.arch").equals("aarch64") ? "167" : "157";
        Process reaper = new ProcessBuilder(
                        "perl", "-I" + directory, "-MEarlyStop", script.toString(), prctl, "TERM", "true")
                .start();
        assertEquals(128 + 15, reaper.waitFor());
    }

    @Test
    void daemonDoesNotSurviveTheGuard() throws Exception {
        node.configure(command("exec sleep 600"));
        long daemon = daemon(1);
        ProcessHandle.of(node.status().supervisorId()).orElseThrow().destroyForcibly();
        assertNotEquals(daemon, daemon(2));
        assertFalse(runs(daemon));
    }

    @Test
    void helpersNeitherSeeNorChangeTheVariablesOfTheApplication() throws Exception {
        node.configure(
                "command: /usr/bin/env",
                "recovery: quit",
                "environment.a.b: c",
                "environment.PERL5OPT: -Mno::such::module",
                "environment.LC_ALL: no_SUCH.locale",
                "environment.PATH: /nowhere");
        node.await(() -> node.status().state() == State.STOPPED);
        List<String> output = node.output();
        assertTrue(output.containsAll(List.of("a.b=c", "PATH=/nowhere", "LC_ALL=no_SUCH.locale")), output::toString);
        assertTrue(output.stream().noneMatch(line -> line.matches("(CAROUSEL_SAM_(REAPER|VAR)|PERL_BADLANG).*")));
    }
}
