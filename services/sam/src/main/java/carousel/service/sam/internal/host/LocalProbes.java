package carousel.service.sam.internal.host;

import carousel.api.process.DaemonThreads;
import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.text.process.Program;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs command and HTTP health checks, each on a thread that blocks until the result is available. */
public final class LocalProbes implements HealthProbes, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final int MIN_SUCCESS_STATUS = 200;
    private static final int MIN_FAILURE_STATUS = 300;

    private final LocalHost host;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("carousel-sam-probe"));

    public LocalProbes(LocalHost host) {
        this.host = host;
    }

    @Override
    public CompletableFuture<Boolean> check(Application application, long guardId) {
        try {
            return CompletableFuture.supplyAsync(() -> isHealthy(application, guardId), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(false); // the supervisor is stopping
        }
    }

    private boolean isHealthy(Application application, long guardId) {
        int timeoutMillis = (int) application.intervalMillis();
        try {
            return application.health() instanceof Health.Command command
                    ? succeeds(host.command(application, command.commandLine(), guardId), timeoutMillis)
                    : application.health() instanceof Health.Address address
                            && respondsWithSuccess(address, timeoutMillis);
        } catch (IOException e) {
            // Log only the exception class, because the message may contain a URL with a password.
            LOG.debug(
                    "The health check of {} failed: {}",
                    application.name(),
                    e.getClass().getName());
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean succeeds(ProcessBuilder command, int timeoutMillis)
            throws IOException, InterruptedException {
        return Program.of(command)
                .discardOutput()
                .run(Duration.ofMillis(timeoutMillis))
                .succeeded();
    }

    private static boolean respondsWithSuccess(Health.Address address, int timeoutMillis) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) address.uri().toURL().openConnection();
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        try {
            int status = connection.getResponseCode();
            return status >= MIN_SUCCESS_STATUS && status < MIN_FAILURE_STATUS;
        } finally {
            connection.disconnect();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
