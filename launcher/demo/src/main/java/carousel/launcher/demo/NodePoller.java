package carousel.launcher.demo;

import carousel.launcher.shell.NodeAbsentException;
import carousel.launcher.shell.ShellConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Polls the state of one node across restarts. After each start, installs the savings account sample bundle. */
final class NodePoller {
    private static final long POLL_MILLIS = 500;
    private static final int CUSTOMERS_PER_SECOND = 20;
    private static final Pattern INSTALLED = Pattern.compile("Bundle ID: (\\d+)");

    private final DemoNode node;
    private final Path sample;
    private final CountDownLatch end;
    private volatile DemoNodeState report;
    private volatile boolean closing;
    private volatile @Nullable String installFailure;

    NodePoller(DemoNode node, Path sample, CountDownLatch end) {
        this.node = node;
        this.sample = sample;
        this.end = end;
        this.report = DemoNodeState.down(node.name());
        Thread thread = new Thread(this::run, "demo-watch-" + node.name());
        thread.setDaemon(true);
        thread.start();
    }

    DemoNodeState report() {
        return report;
    }

    /** Returns why the node rejected the savings sample, which the demo needs, or null if it has not. */
    @Nullable
    String installFailure() {
        return installFailure;
    }

    /** Stops the simulated customers, so that the last operations can complete and be checked. */
    void stopCustomers() {
        closing = true;
    }

    private void run() {
        try {
            do {
                if (node.isReady() && node.isAlive()) {
                    try (ShellConnection connection = node.connect()) {
                        installSample(connection);
                        poll(connection);
                    } catch (IOException | NodeAbsentException e) {
                        // The node was killed or is not up yet. Retry in the next round.
                        report = DemoNodeState.down(node.name());
                    }
                }
            } while (!end.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void installSample(ShellConnection connection) throws IOException {
        // Quote the URI, because the shell reads the % of an escaped space as the start of an expression.
        String location = sample.toUri().toString().replace("'", "%27");
        String output = String.join(" ", DemoNode.execute(connection, "felix:install '" + location + "'"));
        Matcher installed = INSTALLED.matcher(output);
        if (!installed.find()) {
            installFailure = node.name() + " cannot install " + sample + ": " + output;
            return;
        }
        DemoNode.execute(connection, "felix:start " + installed.group(1));
        if (!closing) {
            DemoNode.execute(connection, "savings:customers " + CUSTOMERS_PER_SECOND);
        }
    }

    private void poll(ShellConnection connection) throws IOException, InterruptedException {
        long operations = 0;
        long sinceNanos = System.nanoTime();
        boolean closed = false;
        do {
            if (closing && !closed) {
                DemoNode.execute(connection, "savings:customers 0");
                closed = true;
            }
            String ring = RingSummary.of(DemoNode.execute(connection, "carousel:ring"));
            List<LinkSummary> links = LinkSummary.of(DemoNode.execute(connection, "carousel:links"), node.name());
            Map<String, String> savings = DemoNodeState.savings(DemoNode.execute(connection, "savings:status"));
            long nowNanos = System.nanoTime();
            DemoNodeState next = new DemoNodeState(node.name(), ring, links, savings, 0);
            long done = operations == 0 ? 0 : Math.max(0, next.operations() - operations);
            report = new DemoNodeState(
                    node.name(),
                    ring,
                    links,
                    savings,
                    Math.round(done * (double) TimeUnit.SECONDS.toNanos(1) / (nowNanos - sinceNanos)));
            operations = next.operations();
            sinceNanos = nowNanos;
        } while (!end.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
    }
}
