package carousel.service.maglev.internal.common.health;

import carousel.api.internal.config.AddressText;
import carousel.api.process.ThreadPools;
import carousel.common.process.CommandArguments;
import carousel.common.process.Program;
import carousel.common.process.Shortages;
import carousel.service.maglev.internal.common.host.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs health checks. One selector thread handles all sockets. A command, or a ping of a backend's own address, blocks
 * a thread of a small pool.
 */
public final class NetworkProber implements BackendProber, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final int MAX_BLOCKING_CHECKS = 32;
    private static final long RETRANSMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long ADDRESSES_MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A task that takes longer, such as the first TLS handshake, does not count towards the timeouts. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private interface AttemptFactory {
        Attempt create() throws IOException;
    }

    private final Executor loop;
    private final Function<String, String> commands;
    private final Selector selector;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ExecutorService blocking =
            ThreadPools.upTo(MAX_BLOCKING_CHECKS, "maglev-check", Duration.ofMinutes(1));
    private volatile boolean closed;

    // Confined to the selector thread.

    private final ProbeRunner runner = new ProbeRunner(new Transport());
    private final PathNetwork paths = new PathNetwork(this::submit, this::nowNanos);
    private final List<Attempt> open = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(Conversation.MAX_RESPONSE_BYTES);
    private long stalledNanos;
    private long retransmittedNanos;
    private @Nullable HostAddresses addresses;
    private long addressesReadNanos;

    /**
     * Starts the selector thread.
     *
     * @param loop delivers the results
     * @param commands returns the value of a key below {@code maglev.command}, or an empty string; must be thread-safe
     */
    public NetworkProber(Executor loop, Function<String, String> commands) throws IOException {
        this.loop = loop;
        this.commands = commands;
        selector = Selector.open();
        ThreadPools.startWhenPossible("maglev-health", this::run);
    }

    @Override
    public void check(Probe probe, Consumer<CheckResult> callback) {
        submit(() -> {
            var _ = runner.run(probe)
                    .exceptionally(failure -> CheckResult.unavailable(failure.toString()))
                    .thenAccept(result -> loop.execute(() -> callback.accept(result)));
        });
    }

    @Override
    public void findLocal(Set<InetAddress> candidates, Consumer<Set<InetAddress>> callback) {
        submit(() -> {
            try {
                Set<InetAddress> local =
                        candidates.stream().filter(addresses()::isLocal).collect(Collectors.toSet());
                loop.execute(() -> callback.accept(local));
            } catch (IOException e) {
                LOG.debug("Cannot read the host's addresses, so the previous ones stay in use", e);
            }
        });
    }

    private void submit(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    private long nowNanos() {
        return System.nanoTime() - stalledNanos;
    }

    private void run() {
        try (selector;
                paths) {
            while (!closed) {
                selector.select(millisToWait());
                // Later tasks wait for the next round, so that a stream of packets cannot delay the timeouts.
                for (int count = tasks.size(); count > 0; count--) {
                    runTask(tasks.remove());
                }
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.isValid() && key.attachment() instanceof SocketAttempt attempt) {
                        runTask(() -> attempt.run(() -> attempt.advance(key, buffer)));
                    }
                }
                selector.selectedKeys().clear();
                runTimers();
            }
            open.stream().filter(attempt -> !attempt.result().isDone()).forEach(Attempt::close);
        } catch (IOException e) {
            LOG.error(
                    "Health checks have stopped, so backends keep their current state: {}. Restart the node.",
                    e.getMessage());
        }
    }

    private void runTask(Runnable task) {
        long begin = System.nanoTime();
        task.run();
        long durationNanos = System.nanoTime() - begin;
        if (durationNanos > STALL_NANOS) {
            stalledNanos += durationNanos;
        }
    }

    private void runTimers() {
        long now = nowNanos();
        boolean isRetransmissionDue = now - retransmittedNanos >= RETRANSMIT_NANOS;
        if (isRetransmissionDue) {
            retransmittedNanos = now;
        }
        for (Attempt attempt : List.copyOf(open)) {
            if (attempt.remainingNanos(now) <= 0) {
                attempt.timeOut();
            } else if (isRetransmissionDue) {
                attempt.run(attempt::retransmit);
            }
        }
        open.removeIf(attempt -> attempt.result().isDone());
        paths.releasePorts();
    }

    /** Returns the time until the next timeout or retransmission, or 0 (wait indefinitely) if no check is pending. */
    private long millisToWait() {
        long now = nowNanos();
        long untilRetransmission = retransmittedNanos + RETRANSMIT_NANOS - now;
        return open.stream()
                .mapToLong(attempt -> Math.min(untilRetransmission, attempt.remainingNanos(now)))
                .map(nanos -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos)) + 1)
                .min()
                .orElse(0);
    }

    private HostAddresses addresses() throws IOException {
        HostAddresses known = addresses;
        if (known == null || nowNanos() - addressesReadNanos > ADDRESSES_MAX_AGE_NANOS) {
            known = HostAddresses.read();
            addresses = known;
            addressesReadNanos = nowNanos();
        }
        return known;
    }

    private CompletableFuture<CheckResult> start(AttemptFactory factory) {
        try {
            Attempt attempt = factory.create();
            if (open.isEmpty()) {
                retransmittedNanos = nowNanos();
            }
            open.add(attempt);
            attempt.run(attempt::start);
            return attempt.result();
        } catch (PathNetwork.UnavailableException e) {
            return CompletableFuture.completedFuture(CheckResult.unavailable(String.valueOf(e.getMessage())));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.completedFuture(resultOf(e));
        }
    }

    private CompletableFuture<CheckResult> startBlocking(Supplier<CheckResult> check) {
        try {
            return CompletableFuture.supplyAsync(check, blocking);
        } catch (RejectedExecutionException stopped) {
            return new CompletableFuture<>();
        }
    }

    private static CheckResult ping(Check check, InetAddress address) {
        try {
            return address.isReachable(check.timeoutMillis())
                    ? CheckResult.PASSED
                    : CheckResult.failed("no response to a ping");
        } catch (IOException e) {
            return resultOf(e);
        }
    }

    private static CheckResult resultOf(Exception failure) {
        return Shortages.in(failure)
                .map(CheckResult::unavailable)
                .orElseGet(() -> CheckResult.failed(String.valueOf(failure.getMessage())));
    }

    private CheckResult runCommand(Probe probe) {
        Check check = probe.check();
        String line = commands.apply(check.name()).strip();
        String quoted = commands.apply(check.name() + ".quoted").strip();
        if (line.isEmpty() && quoted.isEmpty()) {
            // Leaving the key out is a way to keep a floating address away from a node.
            String remedy = "set maglev.command." + check.name() + " in this node's corosync.conf";
            return probe.isVotedOn() ? CheckResult.unavailable(remedy) : CheckResult.failed(remedy);
        }
        Map<String, String> environment = Map.of(
                "CAROUSEL_BACKEND", AddressText.of(probe.address()),
                "CAROUSEL_PORT", Integer.toString(check.port()),
                "CAROUSEL_VIP",
                        probe.paths().isEmpty()
                                ? ""
                                : AddressText.of(probe.paths().get(0).address()));
        try {
            Program.Verdict verdict = Program.of(
                            line.isEmpty() ? CommandArguments.split(quoted) : List.of(line.split("\\s+", -1)))
                    .environment(environment)
                    .discardOutput()
                    .check(Duration.ofMillis(check.timeoutMillis()));
            return switch (verdict.outcome()) {
                case PASSED -> CheckResult.PASSED;
                case FAILED -> CheckResult.failed("the command " + verdict.reason());
                case NOT_RUN -> CheckResult.unavailable("the command " + verdict.reason());
            };
        } catch (IllegalArgumentException e) {
            return CheckResult.unavailable("in maglev.command." + check.name() + ".quoted, " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CheckResult.unavailable("the node is stopping");
        }
    }

    private final class Transport implements ProbeRunner.Transport {
        @Override
        public boolean isLocal(InetAddress backend) {
            try {
                return addresses().isLocal(backend);
            } catch (IOException e) {
                return false; // alongPath reports the same error
            }
        }

        @Override
        public CompletableFuture<CheckResult> toBackend(Probe probe) {
            Check check = probe.check();
            return switch (check.type()) {
                case ICMP -> startBlocking(() -> ping(check, probe.address()));
                case COMMAND -> startBlocking(() -> runCommand(probe));
                default -> start(() -> new SocketAttempt(check, probe.address(), selector, nowNanos()));
            };
        }

        @Override
        public CompletableFuture<CheckResult> alongPath(Check check, InetAddress backend, ServicePath path) {
            return start(() -> paths.open(check, backend, path, addresses()));
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        blocking.shutdownNow();
    }
}
