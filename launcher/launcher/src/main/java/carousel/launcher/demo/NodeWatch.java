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

/** Polls the state of one node across restarts. After each start, it first installs the savings sample. */
final class NodeWatch {
    private static final long ROUND_MILLIS = 500;
    private static final int CUSTOMERS_PER_SECOND = 20;
    private static final Pattern INSTALLED = Pattern.compile("Bundle ID: (\\d+)");

    private final DemoNode node;
    private final Path sample;
    private final CountDownLatch end;
    private volatile NodeReport report;
    private volatile boolean closing;
    private volatile @Nullable String refusal;

    NodeWatch(DemoNode node, Path sample, CountDownLatch end) {
        this.node = node;
        this.sample = sample;
        this.end = end;
        this.report = NodeReport.gone(node.name());
        Thread thread = new Thread(this::run, "demo-watch-" + node.name());
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the latest report. */
    NodeReport report() {
        return report;
    }

    /** Returns why the node rejected the savings sample, which the demo needs, or null if it has not. */
    @Nullable
    String refusal() {
        return refusal;
    }

    /** Stops the simulated customers, so that the last operations can complete and be checked. */
    void sendCustomersHome() {
        closing = true;
    }

    private void run() {
        try {
            do {
                if (node.isReady() && node.isAlive()) {
                    try (ShellConnection connection = node.connect()) {
                        bringSample(connection);
                        poll(connection);
                    } catch (IOException | NodeAbsentException e) {
                        // The node was killed or is not up yet. Retry in the next round.
                        report = NodeReport.gone(node.name());
                    }
                }
            } while (!end.await(ROUND_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void bringSample(ShellConnection connection) throws IOException {
        // Quote the URI, because the shell reads the % of an escaped space as the start of an expression.
        String place = sample.toUri().toString().replace("'", "%27");
        String answer = String.join(" ", DemoNode.ask(connection, "felix:install '" + place + "'"));
        Matcher installed = INSTALLED.matcher(answer);
        if (!installed.find()) {
            refusal = node.name() + " does not take " + sample + ": " + answer;
            return;
        }
        DemoNode.ask(connection, "felix:start " + installed.group(1));
        if (!closing) {
            DemoNode.ask(connection, "savings:customers " + CUSTOMERS_PER_SECOND);
        }
    }

    private void poll(ShellConnection connection) throws IOException, InterruptedException {
        long operations = 0;
        long sinceNanos = System.nanoTime();
        boolean closed = false;
        do {
            if (closing && !closed) {
                DemoNode.ask(connection, "savings:customers 0");
                closed = true;
            }
            String ring = RingSummary.of(DemoNode.ask(connection, "carousel:ring"));
            List<LinkSummary> links = LinkSummary.of(DemoNode.ask(connection, "carousel:links"), node.name());
            Map<String, String> savings = NodeReport.savings(DemoNode.ask(connection, "savings:status"));
            long nowNanos = System.nanoTime();
            NodeReport next = new NodeReport(node.name(), ring, links, savings, 0);
            long done = operations == 0 ? 0 : Math.max(0, next.operations() - operations);
            report = new NodeReport(
                    node.name(),
                    ring,
                    links,
                    savings,
                    Math.round(done * (double) TimeUnit.SECONDS.toNanos(1) / (nowNanos - sinceNanos)));
            operations = next.operations();
            sinceNanos = nowNanos;
        } while (!end.await(ROUND_MILLIS, TimeUnit.MILLISECONDS));
    }
}
