package carousel.launcher.demo;

import carousel.launcher.Version;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code carousel-demo} command, which runs and displays a ring of three nodes on this machine. */
@Command(
        name = "carousel-demo",
        description = {
            "Runs three nodes on loopback, with two links each, that replicate a savings account.",
            "Keys, from a terminal or a pipe: " + DemoKeys.HELP
        },
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:normal exit", "1:a node failed to start", "2:usage error"})
public final class DemoCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 500;
    private static final int FAILED = 1;

    /** How long to wait for the first account balance. On a busy machine, synchronising it takes several seconds. */
    private static final long FIRST_BALANCE_MILLIS = 60_000;

    /** How long to wait at exit for pending account operations, which complete within a few token timeouts. */
    private static final long CLOSING_MILLIS = 10_000;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "exit N seconds after the savings account is ready on all nodes (default: run until Ctrl-C)")
    private @Nullable Long seconds;

    @Option(names = "--interactive", hidden = true, description = "standard output is a terminal")
    private boolean interactive;

    private final Path home;
    /** Released when the demo should stop. Every thread waits on it between polls. */
    private final CountDownLatch end = new CountDownLatch(1);

    private final DemoTerminal terminal = new DemoTerminal();
    private volatile int status;

    private DemoCommand(Path home) {
        this.home = home;
    }

    /** Runs the demo, cleans up and exits. */
    public static void main(String[] arguments) {
        Path home = Path.of(System.getProperty("carousel.home", ".")).toAbsolutePath();
        System.exit(new CommandLine(new DemoCommand(home)).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        DemoRing ring = new DemoRing();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(ring), "demo-stop"));
        try {
            System.err.println("starting three nodes");
            ring.start(home);
            show(ring);
        } catch (IOException e) {
            if (end.getCount() > 0) { // Failures caused by the shutdown are not reported.
                status = FAILED;
                terminal.restore(); // Leave the alternate screen first, or the message would vanish with it.
                System.err.println("carousel-demo: " + e.getMessage());
            }
        }
        ring.dispose();
        return status;
    }

    /**
     * Cleans up in the shutdown hook and then halts the JVM. Ctrl-C is the normal way to stop the demo, so the exit
     * status must be 0 rather than the signal's.
     */
    private void end(DemoRing ring) {
        try {
            end.countDown();
            terminal.restore();
            ring.dispose();
        } catch (IOException e) {
            status = FAILED;
            System.err.println("carousel-demo: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private void show(DemoRing ring) throws IOException, InterruptedException {
        Path sample = home.resolve("samples/savings.jar");
        List<NodePoller> watches = ring.nodes().stream()
                .map(node -> new NodePoller(node, sample, end))
                .toList();
        boolean onScreen = interactive && !isDumb(System.getenv("TERM")) && terminal.open();
        DemoView view = onScreen ? terminal : new PlainView(System.out);
        DemoKeys keys =
                new DemoKeys(new InputStreamReader(System.in, StandardCharsets.UTF_8), onScreen, this::exitOnCtrlC);
        if (interactive && !onScreen && end.getCount() > 0) {
            System.out.println("keys (press Enter after each): " + DemoKeys.HELP);
        }
        DemoActions actions = new DemoActions(ring);
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FIRST_BALANCE_MILLIS);
        boolean open = false;
        boolean ended = false;
        Comparison before = Comparison.none();
        while (!ended && end.getCount() > 0) {
            for (NodePoller watch : watches) {
                if (watch.installFailure() != null) {
                    throw new IOException(watch.installFailure());
                }
            }
            List<DemoNodeState> reports =
                    watches.stream().map(NodePoller::report).toList();
            Comparison comparison = Comparison.of(reports);
            view.show(reports, comparison.confirmedBy(before));
            before = comparison;
            if (!open && seconds != null && comparison.verdict() == Comparison.Verdict.EQUAL) {
                open = true;
                endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            }
            Character key = keys.next(POLL_MILLIS);
            if (key != null) {
                ended = key == 'q';
                if (!ended) {
                    view.event(actions.run(key));
                }
            }
            ended |= seconds != null && System.nanoTime() - endNanos >= 0;
        }
        ClosingBalance closing = close(watches);
        boolean waited = end.getCount() > 0; // False if Ctrl-C cut the wait for pending operations short.
        end.countDown();
        terminal.restore();
        if (waited || closing.settled()) {
            System.out.println("savings: " + closing.text());
        }
    }

    /** Returns whether a terminal of this type can only print lines. */
    static boolean isDumb(@Nullable String type) {
        return type == null || type.isEmpty() || type.startsWith("dumb");
    }

    /** Stops the simulated customers and waits for pending operations. Returns early on timeout or Ctrl-C. */
    private ClosingBalance close(List<NodePoller> watches) throws InterruptedException {
        watches.forEach(NodePoller::stopCustomers);
        long beginNanos = System.nanoTime();
        ClosingBalance closing;
        boolean interrupted;
        do {
            interrupted = end.await(POLL_MILLIS / 5, TimeUnit.MILLISECONDS);
            closing = ClosingBalance.of(watches.stream().map(NodePoller::report).toList());
        } while (!closing.settled()
                && !interrupted
                && System.nanoTime() - beginNanos < TimeUnit.MILLISECONDS.toNanos(CLOSING_MILLIS));
        return closing;
    }

    /** Restores the terminal before the exit, because JLine's shutdown hook would close it during the restoration. */
    private void exitOnCtrlC() {
        terminal.restore();
        System.exit(status);
    }
}
