package carousel.common.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.common.process.Program.Outcome;
import carousel.common.process.Program.Result;
import carousel.common.process.Program.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProgramTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String MORE_THAN_A_PIPE_HOLDS = "x".repeat(300_000);

    private static Program shell(String script) {
        return Program.of(List.of("sh", "-c", script));
    }

    @Test
    void returnsStatusAndOutput() throws Exception {
        String script = "echo one; echo two >&2; exit 2";
        assertEquals(new Result(2, "one\ntwo\n", false), shell(script).run(LONG));
        assertEquals(
                new Result(2, "one\n", false), shell(script).discardErrors().run(LONG));
        assertEquals(new Result(2, "", false), shell(script).discardOutput().run(LONG));
    }

    @Test
    void checkFailsOnlyIfTheProgramRan() throws Exception {
        assertEquals(new Verdict(Outcome.PASSED, ""), shell("true").check(LONG));
        assertEquals(
                new Verdict(Outcome.FAILED, "exited with status 3"),
                shell("exit 3").check(LONG));
        assertEquals(Outcome.FAILED, shell("sleep 300").check(SHORT).outcome());
        assertEquals(
                Outcome.NOT_RUN,
                Program.of(List.of("/no/such/check")).check(LONG).outcome());
        assertEquals(Outcome.NOT_RUN, shell("/no/such/check").check(LONG).outcome());
        assertEquals(Outcome.NOT_RUN, shell("/dev/null").check(LONG).outcome());
    }

    @Test
    void inputIsEmptyByDefault() throws Exception {
        assertEquals(new Result(0, "", false), shell("cat").run(LONG));
    }

    @Test
    void passesInputAndEnvironment() throws Exception {
        Program program = shell("cat; printf $END").environment(Map.of("END", "!"));
        assertEquals(
                MORE_THAN_A_PIPE_HOLDS + "!",
                program.input(MORE_THAN_A_PIPE_HOLDS).run(LONG).output());
    }

    @Test
    void keepsTheDirectoryOfABuilder() throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("pwd").directory(Path.of("/").toFile());
        assertEquals("/\n", Program.of(builder).run(LONG).output());
    }

    @Test
    void dropsOutputBeyondTheLimit() throws Exception {
        assertEquals(
                new Result(3, "00000", false),
                shell("printf %0300000d 0; exit 3").maxOutputBytes(5).run(LONG));
    }

    @Test
    void throwsIfTheProgramDoesNotExist() {
        assertThrows(
                IOException.class, () -> Program.of(List.of("/no/such/program")).run(LONG));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec sleep 600", "exec yes", "exec sleep 600 >&- 2>&-"})
    void timesOutIfTheProgramNeitherReadsNorExits(String script) throws Exception {
        assertEquals(
                new Result(-1, "", true),
                shell(script).input(MORE_THAN_A_PIPE_HOLDS).maxOutputBytes(0).run(SHORT));
    }

    @Test
    void timesOutWithoutCapturing() throws Exception {
        assertTrue(shell("exec sleep 600").discardOutput().run(SHORT).timedOut());
    }

    @Test
    void doesNotWaitForABackgroundProcessThatHoldsThePipe() throws Exception {
        Result result = shell("sleep 600 & echo $!").run(LONG);
        ProcessHandle child =
                ProcessHandle.of(Long.parseLong(result.output().strip())).orElseThrow();
        assertTrue(child.destroyForcibly());
        assertTrue(result.succeeded());
    }

    @Test
    void interruptKillsTheProgramAndItsDescendants(@TempDir Path directory) throws Exception {
        Path fifo = directory.resolve("fifo");
        assertTrue(Program.of(List.of("mkfifo", fifo.toString())).run(LONG).succeeded());
        FutureTask<Result> run = new FutureTask<>(() -> shell("exec > \"$FIFO\"; (echo; exec sleep 600) & wait")
                .environment(Map.of("FIFO", fifo.toString()))
                .run(LONG));
        Thread caller = new Thread(run);
        caller.start();
        try (InputStream in = Files.newInputStream(fifo)) {
            assertEquals('\n', in.read());
            caller.interrupt();
            assertEquals(-1, in.read(), "both writers have exited");
        }
        assertTrue(assertThrows(ExecutionException.class, run::get).getCause() instanceof InterruptedException);
    }
}
