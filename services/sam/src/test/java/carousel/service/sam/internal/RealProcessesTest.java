package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.RestartRules;
import carousel.api.totem.Lease;
import carousel.service.sam.internal.application.Handover;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.application.SupervisorContext;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.host.HostRequirements;
import carousel.service.sam.internal.host.LocalHost;
import carousel.service.sam.internal.host.LocalProbes;
import carousel.service.sam.internal.io.ChildServer;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.io.UserSockets;
import carousel.service.sam.internal.stop.KillLog;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the supervisor with real Java and non-Java processes. */
@Timeout(120)
@Tag("long")
class RealProcessesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private volatile boolean isQuorate;
    private LocalHost host;
    private Fixture fixture;

    /** A supervisor with its loop, probes and socket. */
    private final class Fixture {
        final SupervisorLoop loop = new SupervisorLoop();
        final LocalProbes probes = new LocalProbes(host);
        final Supervisor supervisor;
        final ChildServer server;

        Fixture() throws IOException {
            supervisor = new Supervisor(
                    new SupervisorContext(
                            loop,
                            host,
                            probes,
                            () -> null,
                            () -> isQuorate,
                            () -> isQuorate,
                            () -> Lease.NOT_REQUIRED,
                            new UserSockets(host, loop, () -> fixture.supervisor),
                            new KillLog(loop, InstantSource.system(), List.of(), warnings -> {}),
                            () -> {},
                            () -> {}),
                    host::javaCommand);
            server = new ChildServer(host.directory(), loop, supervisor);
        }

        void close(Runnable last) {
            server.close();
            loop.close(last);
            probes.close();
        }
    }

    @BeforeEach
    void start() throws IOException {
        host = new LocalHost(directory.resolve("sam"), directory.resolve("run"));
        fixture = new Fixture();
    }

    @AfterEach
    void end() throws Exception {
        onLoop(() -> fixture.supervisor.stopAll(1000));
        fixture.close(() -> {});
    }

    private <T> T onLoop(Supplier<CompletableFuture<T>> operation) throws Exception {
        return fixture.loop.call(operation).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void add(Application application) throws Exception {
        onLoop(() -> {
            fixture.supervisor.add(application);
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Returns a Java application with a heartbeat interval that is long enough for a busy machine. */
    private Application program(String name, String... steps) {
        List<String> command = new ArrayList<>(host.javaCommand(
                ChildProgram.class.getName(),
                Path.of(ChildProgram.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .getPath())
                        .toString(),
                List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto")));
        command.addAll(List.of(steps));
        return Application.of(name, command)
                .withHealth(new Health.Heartbeat(), 30_000)
                .withRestarts(new RestartRules(0, 0, 60_000, 0, Set.of()));
    }

    private ApplicationStatus await(String name, Predicate<ApplicationStatus> condition) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            ApplicationStatus status =
                    onLoop(() -> CompletableFuture.completedFuture(fixture.supervisor.status())).stream()
                            .filter(application -> application.name().equals(name))
                            .findFirst()
                            .orElseThrow();
            if (condition.test(status)) {
                return status;
            }
            assertTrue(System.nanoTime() < end, () -> status + "\n" + output(name));
            Thread.sleep(10);
        }
    }

    private String output(String name) {
        try {
            return Files.readString(directory.resolve("sam").resolve(name).resolve("output.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void awaitOutput(String name, String text) throws Exception {
        await(name, status -> output(name).contains(text));
    }

    @Test
    void restartsKilledApplicationWithItsData() throws Exception {
        add(program("app", "count", "tell", "check", "start"));
        long first = await("app", status -> status.state() == State.RUNNING).processId();
        assertTrue(ProcessHandle.of(first).orElseThrow().destroyForcibly());
        await("app", status -> status.state() == State.RUNNING && status.instance() == 2);
        assertTrue(output("app").contains("instance 1 data 1 [1]"), output("app"));
        assertTrue(output("app").contains("instance 2 data 2 [1, 2]"), output("app"));
    }

    @Test
    void killsApplicationWithStuckHealthCheck() throws Exception {
        add(program("app", "stuck", "start").withHealth(new Health.Heartbeat(), 1000));
        ApplicationStatus next = await("app", status -> status.state() == State.RUNNING && status.instance() > 1);
        assertEquals("passed no health check for 1000 ms", next.lastFailure());
    }

    @Test
    void storesEmptyAndMaximumData() throws Exception {
        add(program("none", "tell", "store=0", "start", "first", "exit=1"));
        add(program("much", "tell", "store=1048576", "start", "first", "exit=1"));
        awaitOutput("none", "instance 2 data 0 []");
        awaitOutput("much", "instance 2 data 1048576 [0, 0, 0]");
    }

    @Test
    void rejectsCallsInWrongOrderLikeLibsam() throws Exception {
        add(program("app", "misuse"));
        awaitOutput("app", "store 9");
        assertEquals("""
                stop 9
                heartbeat 9
                start 1
                start 9
                check 9
                heartbeat 1
                stop 1
                stop 9
                check 1
                close 1
                close 9
                store 9
                """, output("app"));
    }

    @Test
    void rotatesOutputWithoutBlockingApplication() throws Exception {
        add(program("app", "start", "first", "write=20000", "exit=1"));
        await("app", status -> status.instance() == 2);
        Path before = directory.resolve("sam/app/output.log.1");
        await("app", status -> Files.exists(before) && output("app").length() <= 1 << 20);
        assertEquals(1 << 20, Files.size(before));
    }

    @Test
    void removalDeletesTheFilesApartFromTheLastOutputAndTheData() throws Exception {
        Path sam = directory.resolve("sam");
        Map<String, String> scripts = Map.of(
                "silent",
                "",
                "rotated",
                "echo last > output.log.1;",
                "loud",
                "echo old > output.log.1; echo last;",
                "owner",
                "echo kept > data;");
        for (Map.Entry<String, String> script : scripts.entrySet()) {
            String name = script.getKey();
            Path ready = directory.resolve(name + ".ready");
            add(Application.of(name, List.of("sh", "-c", script.getValue() + "touch " + ready + "; exec sleep 600")));
            await(name, status -> Files.exists(ready));
            onLoop(() -> fixture.supervisor.remove(name));
        }
        onLoop(() -> CompletableFuture.completedFuture(null)); // the last removal has ended
        try (Stream<Path> files = Files.walk(sam)) {
            assertEquals(
                    List.of("loud", "loud/output.log", "owner", "owner/data", "rotated", "rotated/output.log"),
                    files.skip(1)
                            .map(file -> sam.relativize(file).toString())
                            .filter(name -> !name.startsWith("."))
                            .sorted()
                            .toList());
        }
        assertEquals("last\n", Files.readString(sam.resolve("loud/output.log")));
        assertEquals("last\n", Files.readString(sam.resolve("rotated/output.log")));
    }

    @Test
    void closesAConnectionThatSendsNothing() throws Exception {
        try (SocketChannel silent = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("sam/.socket")))) {
            assertEquals(-1, silent.read(ByteBuffer.allocate(1)));
        }
    }

    @Test
    void killsChildProcessesOnStop() throws Exception {
        add(program("app", "fork=1000", "deaf=1000", "start"));
        ApplicationStatus running = await("app", status -> status.state() == State.RUNNING);
        List<ProcessHandle> children =
                ProcessHandle.of(running.processId()).orElseThrow().children().toList();
        assertEquals(2, children.size());
        onLoop(() -> fixture.supervisor.find("app").stopWithin(1000));
        for (ProcessHandle child : children) {
            child.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void guardKillsApplicationWhenItsInputCloses() throws Exception {
        add(program("app", "fork=1000", "start"));
        ApplicationStatus running = await("app", status -> status.state() == State.RUNNING);
        ProcessHandle process = ProcessHandle.of(running.processId()).orElseThrow();
        List<ProcessHandle> all = new ArrayList<>(process.children().toList());
        all.add(process);
        assertEquals(2, all.size());
        // what happens to the guard's input when the node is killed
        Process guard = handOver().get(0).snapshot().guard();
        Objects.requireNonNull(guard).getOutputStream().close();
        for (ProcessHandle one : all) {
            one.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        fixture = new Fixture();
    }

    private List<Handover> handOver() {
        List<Handover> handover = new ArrayList<>();
        fixture.close(() -> handover.addAll(fixture.supervisor.handOver()));
        return handover;
    }

    @Test
    void usesSpareAndLeavesNoProcesses() throws Exception {
        Path classes = Path.of(ChildProgram.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        add(ApplicationKeys.parse(
                Map.of(
                        "name", "app",
                        "class", ChildProgram.class.getName(),
                        "class_path", classes.toString(),
                        "arguments", "count tell start fork=1000",
                        "health", "heartbeat",
                        "interval", "30000",
                        "spare", "yes"),
                host::javaCommand));
        ApplicationStatus first = await("app", status -> status.state() == State.RUNNING);
        assertTrue(ProcessHandle.of(first.processId()).orElseThrow().destroyForcibly());
        ApplicationStatus second = await("app", status -> status.state() == State.RUNNING && status.instance() == 2);
        awaitOutput("app", "instance 2 data 2 [1, 2]");
        assertEquals("was killed by signal 9", second.lastFailure());
        List<ProcessHandle> left = ProcessHandle.current()
                .descendants()
                .filter(process -> process.info()
                        .commandLine()
                        .filter(line -> line.contains(ChildProgram.class.getName()))
                        .isPresent())
                .toList();
        assertTrue(left.stream().anyMatch(process -> process.pid() == second.processId()), left::toString);
        onLoop(() -> fixture.supervisor.stop("app"));
        for (ProcessHandle process : left) {
            process.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void handsRunningApplicationsToNextSupervisor() throws Exception {
        add(program("app", "count", "check", "start", "tick"));
        add(Application.of("plain", List.of("sleep", "1000")));
        ApplicationStatus app = await("app", status -> status.state() == State.RUNNING);
        ApplicationStatus plain = await("plain", status -> status.state() == State.RUNNING);
        List<Handover> handover = handOver();
        long ticks = ticks();
        fixture = new Fixture();
        onLoop(() -> {
            fixture.supervisor.resume(handover);
            return CompletableFuture.completedFuture(true);
        });
        await("app", status -> ticks() > ticks + 1); // one tick may have been in flight
        assertEquals(app, await("app", status -> true));
        assertEquals(plain, await("plain", status -> true));
        assertTrue(ProcessHandle.of(plain.processId()).orElseThrow().destroyForcibly());
        await("plain", status -> status.instance() == 2);
    }

    private long ticks() {
        return output("app").lines().filter("tick"::equals).count();
    }

    @Test
    void killsOrphansOfKilledNode() throws Exception {
        add(Application.of("app", List.of("sleep", "1000")));
        long process = await("app", status -> status.state() == State.RUNNING).processId();
        Process guard = handOver().get(0).snapshot().guard();
        Objects.requireNonNull(guard).destroyForcibly(); // together with its node
        assertTrue(ProcessHandle.of(process).orElseThrow().isAlive());
        fixture = new Fixture();
        onLoop(() -> {
            fixture.supervisor.resume(List.of());
            return CompletableFuture.completedFuture(true);
        });
        Optional<ProcessHandle> left = ProcessHandle.of(process);
        if (left.isPresent()) {
            left.get().onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void previousGuardDoesNotKillRestartedApplication() throws Exception {
        add(Application.of("app", List.of("sleep", "1000")));
        for (int i = 2; i < 12; i++) {
            onLoop(() -> fixture.supervisor.stop("app"));
            onLoop(() -> {
                fixture.supervisor.start("app");
                return CompletableFuture.completedFuture(true);
            });
        }
        ApplicationStatus last = await("app", status -> status.state() == State.RUNNING);
        assertEquals(11, last.instance());
        assertEquals("", last.lastFailure(), "no guard of one before has taken it for its own");
        onLoop(() -> fixture.supervisor.stop("app"));
        assertEquals("", await("app", status -> status.state() == State.STOPPED).lastFailure());
    }

    @Test
    void waitsForQuorumAndStopsOnItsLoss() throws Exception {
        add(program("app", "start").withPolicy(Recovery.RESTART, true, false));
        await("app", status -> status.state() == State.WAITING_FOR_QUORUM);
        quorum(true);
        await("app", status -> status.state() == State.RUNNING);
        quorum(false);
        ApplicationStatus next = await("app", status -> status.state() == State.WAITING_FOR_QUORUM);
        assertEquals(2, next.instance());
        assertEquals("was stopped because quorum was lost", next.lastFailure());
    }

    private void quorum(boolean quorate) throws Exception {
        onLoop(() -> {
            isQuorate = quorate;
            fixture.supervisor.quorumChanged(quorate);
            return CompletableFuture.completedFuture(true);
        });
    }

    @Test
    void killsApplicationThatIgnoresWarningSignal() throws Exception {
        add(ApplicationKeys.parse(
                Map.of(
                        "name", "app",
                        "command", "sh -c \"trap '' TERM; echo deaf; while :; do sleep 1; done\"",
                        "stop_timeout", "300"),
                host::javaCommand));
        awaitOutput("app", "deaf");
        long process = await("app", status -> true).processId();
        onLoop(() -> fixture.supervisor.stop("app"));
        assertTrue(ProcessHandle.of(process).isEmpty());
    }

    @Test
    void checksHealthByCommand() throws Exception {
        Path sign = directory.resolve("sign");
        add(Application.of("app", List.of("sleep", "1000"))
                .withHealth(new Health.Command(List.of("test", "-e", sign.toString())), 1000));
        assertEquals(
                State.STARTING, await("app", status -> status.instance() == 1).state());
        Files.createFile(sign);
        int instance = await("app", status -> status.state() == State.RUNNING).instance();
        Files.delete(sign);
        await("app", status -> status.instance() > instance);
    }

    @Test
    void checksHealthByUrl() throws Exception {
        AtomicInteger httpStatus = new AtomicInteger(503);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/ready", exchange -> {
            exchange.sendResponseHeaders(httpStatus.get(), -1);
            exchange.close();
        });
        server.start();
        try {
            URI address = new URI("http://127.0.0.1:" + server.getAddress().getPort() + "/ready");
            add(Application.of("app", List.of("sleep", "1000")).withHealth(new Health.Address(address), 1000));
            assertEquals(
                    State.STARTING,
                    await("app", status -> status.instance() == 1).state());
            httpStatus.set(204);
            int instance =
                    await("app", status -> status.state() == State.RUNNING).instance();
            httpStatus.set(302);
            await("app", status -> status.instance() > instance);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void recoveryQuitDoesNotRestart() throws Exception {
        add(program("app", "start", "exit=3").withPolicy(Recovery.QUIT, false, false));
        assertEquals(
                "exited with status 3",
                await("app", status -> status.state() == State.FAILED).lastFailure());
        add(program("fine", "start", "stop", "exit=7").withPolicy(Recovery.QUIT, false, false));
        assertEquals(
                "", await("fine", status -> status.state() == State.STOPPED).lastFailure());
        assertNotEquals(0, await("fine", status -> true).instance());
    }

    @Test
    void validatesProgramBeforeStart() throws IOException {
        assertEquals("there is no program /none", host.problem(Application.of("app", List.of("/none"))));
        Path file = Files.createFile(directory.resolve("text"));
        assertEquals(
                "the file " + file + " is not executable",
                host.problem(Application.of("app", List.of(file.toString()))));
        String problem = host.problem(Application.of("app", List.of("no-such-program")));
        assertTrue(String.valueOf(problem).startsWith("there is no program no-such-program in "), problem);
        assertFalse(Files.exists(directory.resolve("sam/app")));
    }

    @Test
    void applicationsStartWithAnEmptySignalMask() throws Exception {
        add(Application.of("app", List.of("grep", "SigBlk", "/proc/self/status"))
                .withPolicy(Recovery.QUIT, false, false));
        await("app", status -> status.state() == State.STOPPED);
        assertEquals("SigBlk:\t0000000000000000\n", output("app"));
    }

    @Test
    void unchangedFilesAreNotWrittenAgain() throws IOException {
        // A directory in the place of the temporary file makes every write fail, as a full disk does.
        for (String name : List.of("..guard.sh.tmp", "..carousel-sam-client.jar.tmp")) {
            Files.createDirectory(host.directory().resolve(name));
        }
        assertEquals(host.directory(), new LocalHost(host.directory(), directory).directory());
    }

    @Test
    void detectsArgumentsThatTheEncodingCannotRepresent() {
        Application application = Application.of("app", List.of("ls", "/srv/m\u00fcller"));
        assertFalse(HostRequirements.isEncodable(application, StandardCharsets.US_ASCII));
        assertTrue(HostRequirements.isEncodable(application, StandardCharsets.UTF_8));
    }

    @Test
    void missingHealthProgramDoesNotCountAgainstTheApplication() throws Exception {
        Path check = Files.createSymbolicLink(directory.resolve("check"), Path.of("/bin/true"));
        Application application = Application.of("app", List.of("sleep", "1000"))
                .withHealth(new Health.Command(List.of(check.toString())), 60_000);
        assertTrue(
                fixture.probes
                        .check(application, 1)
                        .handle((ok, e) -> e != null)
                        .get(),
                "the working directory does not exist yet");
        Files.createDirectories(directory.resolve("sam/app"));
        assertEquals("", fixture.probes.check(application, 1).get());
        Files.delete(check);
        assertEquals(
                "java.io.IOException: there is no program " + check,
                assertThrows(ExecutionException.class, fixture.probes.check(application, 1)::get)
                        .getMessage());
        Files.createSymbolicLink(check, Path.of("/bin/false"));
        assertEquals(
                "the command exited with status 1",
                fixture.probes.check(application, 1).get());
        Files.delete(check);
    }
}
