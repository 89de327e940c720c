package carousel.engine.internal.process;

import carousel.api.config.SystemConfiguration;
import carousel.api.config.SystemConfiguration.MoveToRootCgroup;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.ProcessControl;
import carousel.api.internal.os.ProcessControl.MemoryLimitException;
import carousel.api.internal.os.ProcessControl.SchedulingRefusedException;
import carousel.api.loop.EventLoop;
import java.io.IOException;
import org.slf4j.Logger;

/**
 * Applies the scheduling and memory settings that keep token handling from being delayed. The order and the log
 * messages are Corosync's (corosync.conf(5), section system).
 */
public final class RealTimeSetup {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final int MIN_NICE = -20;
    private static final int MAX_NICE = 19;

    private final ProcessControl process;
    private final EventLoop loop;
    private final int processors;

    public RealTimeSetup(ProcessControl process, EventLoop loop) {
        this(process, loop, Runtime.getRuntime().availableProcessors());
    }

    RealTimeSetup(ProcessControl process, EventLoop loop, int processors) {
        this.process = process;
        this.loop = loop;
        this.processors = processors;
    }

    /** Applies the settings on the event loop, because that thread handles the token. */
    public void apply(SystemConfiguration settings) {
        loop.execute(() -> {
            if (settings.moveToRootCgroup() == MoveToRootCgroup.YES) {
                moveToRootCgroup();
            }
            schedule(settings);
            lockMemory();
        });
    }

    private void schedule(SystemConfiguration settings) {
        if (!settings.roundRobinScheduling()) {
            setNice(nice(settings.priority()));
            return;
        }
        if (processors == 1) {
            // The event loop thread spins while a JIT compiler thread replaces code that it calls. With real-time
            // priority it would starve the compiler thread on the only CPU, and so stall the token.
            LOG.info(
                    "Using priority {} instead of SCHED_RR, because real-time scheduling on a single CPU would starve"
                            + " the JIT compiler",
                    MIN_NICE);
            setNice(MIN_NICE);
            return;
        }
        try {
            try {
                process.scheduleInRealTime();
            } catch (SchedulingRefusedException e) {
                if (settings.moveToRootCgroup() != MoveToRootCgroup.AUTO) {
                    throw e;
                }
                moveToRootCgroup();
                process.scheduleInRealTime();
            }
        } catch (SchedulingRefusedException e) {
            LOG.warn("Could not set SCHED_RR at priority {}: {}", e.priority(), e.getMessage());
            setNice(MIN_NICE);
        }
    }

    private static int nice(int priority) {
        return switch (priority) {
            case SystemConfiguration.MAX_PRIORITY -> MIN_NICE;
            case SystemConfiguration.MIN_PRIORITY -> MAX_NICE;
            default -> priority;
        };
    }

    private void setNice(int nice) {
        try {
            process.setNice(nice);
        } catch (IOException e) {
            LOG.warn("Could not set priority {}: {}", nice, e.getMessage());
        }
    }

    private void moveToRootCgroup() {
        try {
            process.moveToRootCgroup();
        } catch (IOException e) {
            LOG.warn("Can't write corosync pid into cgroups tasks file: {}", e.getMessage());
        }
    }

    private void lockMemory() {
        try {
            process.lockMemory();
        } catch (MemoryLimitException e) {
            LOG.warn("Could not increase RLIMIT_MEMLOCK, not locking memory: {}", e.getMessage());
        } catch (IOException e) {
            LOG.warn("Could not lock memory of service to avoid page faults: {}", e.getMessage());
        }
    }
}
