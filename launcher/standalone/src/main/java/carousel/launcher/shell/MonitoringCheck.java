package carousel.launcher.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code cluster status --check} as a monitoring plugin must run: it always ends, and always prints a result. A
 * node that is dead or frozen is CRITICAL, and only a mistake in the command or its permissions is UNKNOWN.
 */
final class MonitoringCheck implements Callable<MonitoringCheck.Result> {
    /** Exceeds the time for which a healthy node waits for frozen peers, and is below Nagios's limit of 60 s. */
    private static final long TIMEOUT_MILLIS = 30_000;

    /** How long the option --wait lets the node wait in addition. */
    private static final long WAIT_MILLIS = 60_000;

    private static final int CRITICAL = 2;
    private static final int UNKNOWN = 3;

    record Result(int status, String output) {}

    private final @Nullable Path state;
    private final List<String> arguments;

    private MonitoringCheck(@Nullable Path state, List<String> arguments) {
        this.state = state;
        this.arguments = arguments;
    }

    /** Returns null unless the request is a check, as a tool or as a line with nothing but that command. */
    static @Nullable MonitoringCheck of(ShellRequest request) {
        String command = request.tool();
        List<String> arguments = request.arguments();
        String line = request.line();
        if (command == null && line != null && line.contains("--check") && line.matches("[a-z:\\s-]+")) {
            List<String> words = List.of(line.strip().split("[ \t]+", 0));
            command = words.get(0);
            arguments = words.subList(1, words.size());
        }
        boolean isCheck =
                ("cluster".equals(command) || "carousel:cluster".equals(command)) && arguments.contains("--check");
        return isCheck ? new MonitoringCheck(request.state(), arguments) : null;
    }

    Result run() {
        return run(TIMEOUT_MILLIS + (arguments.contains("--wait") ? WAIT_MILLIS : 0));
    }

    Result run(long timeoutMillis) {
        // A Unix socket has no timeout, and even the connection to a frozen node blocks once its backlog is full.
        FutureTask<Result> query = new FutureTask<>(this);
        Thread thread = new Thread(query, "carousel-check");
        thread.setDaemon(true);
        thread.start();
        try {
            return query.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return failure(CRITICAL, "The node did not respond within " + timeoutMillis / 1000 + " s.");
        } catch (ExecutionException e) {
            System.err.println("carousel-shell: " + e.getCause());
            return commandFailed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return commandFailed();
        } finally {
            query.cancel(true);
        }
    }

    @Override
    public Result call() throws IOException {
        List<Path> nodes = state != null ? List.of(state) : RunningNodes.stateDirectories(RunningNodes.SOCKETS);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (ShellConnection connection = ShellConnection.open(RunningNodes.only(nodes))) {
            int status = connection.execute(ToolRunner.command("cluster", arguments), output, System.err);
            return output.size() == 0 ? commandFailed() : new Result(status, output.toString(UTF_8));
        } catch (NodeAbsentException e) {
            System.err.println("carousel-shell: " + e.getMessage());
            return nodes.size() > 1 || e.isDenied() ? commandFailed() : failure(CRITICAL, "The node is not running.");
        } catch (IOException e) {
            System.err.println("carousel-shell: " + e.getMessage());
            return e.getCause() instanceof AccessDeniedException
                    ? commandFailed()
                    : failure(CRITICAL, "The connection to the node failed before it had reported.");
        }
    }

    private Result commandFailed() {
        return failure(UNKNOWN, "The command failed. Standard error has the reason.");
    }

    private Result failure(int status, String summary) {
        String level = status == CRITICAL ? "CRITICAL" : "UNKNOWN";
        return new Result(
                status,
                arguments.contains("--json")
                        ? "{\"check\": \"" + level + "\", \"summary\": \"" + summary + "\"}\n"
                        : "CAROUSEL " + level + " - " + summary + "\n");
    }
}
