package carousel.recorder.internal;

import carousel.api.config.LoggingConfiguration;
import carousel.api.internal.log.LogTargets;
import carousel.api.internal.log.RecentLog;
import carousel.api.internal.os.LocalDatagrams;
import carousel.common.log.Futures;
import carousel.logging.FileSink;
import carousel.logging.NodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the logging settings to the process's log. Until this component does so, the log goes to stderr. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
public final class LogTargetsComponent implements LogTargets, RecentLog {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String SYSLOG = "/dev/log";
    private static final long CLOSE_TIMEOUT_SECONDS = 1;

    /** Provides the socket for syslog. Logging to syslog starts as soon as this service is bound. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable LocalDatagrams datagrams;

    private final NodeLog log;
    private final FlightRecorderComponent flightRecorder;
    private final String syslogAddress;
    private final String process;
    private final boolean journalHasStandardError;

    /** Written while holding this object's lock. */
    private volatile @Nullable TargetPlan plan;

    @Activate
    public LogTargetsComponent(@Reference FlightRecorderComponent flightRecorder) {
        this(NodeLog.process(), flightRecorder, SYSLOG, hostName(), JournalStream.isStandardError());
    }

    LogTargetsComponent(
            NodeLog log,
            FlightRecorderComponent flightRecorder,
            String syslogAddress,
            String hostName,
            boolean journalHasStandardError) {
        this.log = log;
        this.flightRecorder = flightRecorder;
        this.syslogAddress = syslogAddress;
        process = "[" + ProcessHandle.current().pid() + "] " + hostName + " corosync";
        this.journalHasStandardError = journalHasStandardError;
    }

    /** Returns the host name without a DNS lookup. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "localhost";
        }
    }

    void datagrams(LocalDatagrams service) {
        datagrams = service;
    }

    @Override
    public synchronized void apply(LoggingConfiguration settings) throws IOException {
        TargetPlan next = new TargetPlan(
                settings,
                process,
                journalHasStandardError && datagrams != null, // syslog is unreachable without this service
                format -> facility -> new SyslogSink(syslogAddress, () -> datagrams, facility, format));
        TargetPlan previous = plan;
        plan = next;
        Futures.logFailure(
                log.route(next.routing()).thenRun(() -> close(previous)), LOGGER, "Changing the log targets");
        Futures.logFailure(flightRecorder.record(settings.blackbox()), LOGGER, "Switching the flight recorder");
    }

    private static void close(@Nullable TargetPlan plan) {
        if (plan != null) {
            plan.close();
        }
    }

    /** Reopens the log files. Takes no lock: the event loop calls this, and {@link #apply} may block while locked. */
    @Override
    public CompletableFuture<Void> reopen() {
        return log.runAfterQueuedLines(() -> {
            TargetPlan current = plan;
            if (current != null) {
                reopen(current);
            }
        });
    }

    private static void reopen(TargetPlan plan) {
        IOException failure = null;
        for (FileSink file : plan.files()) {
            try {
                file.reopen();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public List<Line> lines(long afterSequence, int maxLines) {
        return log.recent().after(afterSequence, maxLines).stream()
                .map(entry -> new Line(
                        entry.sequence(),
                        entry.line().epochMillis(),
                        entry.line().priority().word(),
                        entry.line().subsystem(),
                        entry.line().text()))
                .toList();
    }

    /** Waits until the targets are closed, because their classes are about to be unloaded. */
    @Deactivate
    synchronized void deactivate() {
        TargetPlan last = plan;
        plan = null;
        CompletableFuture<Void> closing = CompletableFuture.allOf(
                log.routeToStandardError().thenRun(() -> close(last)), flightRecorder.record(false));
        try {
            closing.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOGGER.warn("Cannot close the previous log targets: {}", e.toString());
        }
    }
}
