package carousel.itest.simulator;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.ArrayList;
import java.util.List;

/** The loop of one incarnation of a node. It can be paused, like a process by SIGSTOP, and dies with the node. */
final class SimulatedLoop implements EventLoop {
    private final VirtualTime time;
    private final HostClock clock;
    private final int nodeId;
    private final List<Timer> timers = new ArrayList<>();
    private long pausedUntilNanos;
    /** When what could not run is tried again, all of it in its order, though the pause may have become longer. */
    private long heldUntilNanos;

    /** Until this time, timers run but received packets stay queued. */
    private long backlogUntilNanos;

    private long clockStepNanos;
    private boolean dead;
    private long timerWakeUps;
    private long lastTimerNanos = -1;

    SimulatedLoop(VirtualTime time) {
        this(time, new HostClock(time), 0);
    }

    SimulatedLoop(VirtualTime time, HostClock clock, int nodeId) {
        this.time = time;
        this.clock = clock;
        this.nodeId = nodeId;
    }

    void pauseUntil(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, nanos);
    }

    void backlogUntil(long nanos) {
        backlogUntilNanos = Math.max(backlogUntilNanos, nanos);
    }

    boolean isPaused() {
        return time.nowNanos() < pausedUntilNanos || clock.isStopped();
    }

    boolean hasBacklog() {
        return time.nowNanos() < backlogUntilNanos;
    }

    void stepClock(long nanos) {
        clockStepNanos += nanos;
    }

    /** Reschedules the running timers after a change of the clock's rate. */
    void driftChanged() {
        timers.stream().filter(Timer::isRunning).forEach(Timer::queue);
    }

    /** Returns the number of moments at which timers have fired. */
    long timerWakeUps() {
        return timerWakeUps;
    }

    void kill() {
        dead = true;
    }

    void at(long nanos, Runnable task) {
        time.at(nanos, new Task(task, false));
    }

    /** Processes a received packet at that time, or when the backlog ends. */
    void receiveAt(long nanos, Runnable processing) {
        time.at(nanos, new Task(processing, true));
    }

    @Override
    public long nanoTime() {
        return clock.nowNanos() + clockStepNanos;
    }

    @Override
    public long suspendedNanos() {
        return clock.suspendedNanos();
    }

    @Override
    public boolean inEventLoop() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        at(time.nowNanos(), task);
    }

    @Override
    public LoopTimer newTimer(Runnable task) {
        Timer timer = new Timer(task);
        timers.add(timer);
        return timer;
    }

    /** Runs in this loop, when it is neither paused nor dead. */
    private final class Task implements Runnable {
        private final Runnable task;
        private final boolean isPacket;

        Task(Runnable task, boolean isPacket) {
            this.task = task;
            this.isPacket = isPacket;
        }

        @Override
        public void run() {
            if (dead) {
                return;
            }
            if (isPaused()) {
                if (heldUntilNanos <= time.nowNanos()) {
                    heldUntilNanos = Math.max(pausedUntilNanos, clock.runsFromNanos());
                }
                time.at(heldUntilNanos, this);
            } else if (isPacket && hasBacklog()) {
                time.at(backlogUntilNanos, this);
            } else {
                time.activeNode = nodeId;
                task.run();
                time.activeNode = 0;
            }
        }
    }

    /**
     * Keeps at most one event for the future in the queue: a restart only moves the deadline. Its times are those of the
     * host's clock.
     */
    private final class Timer implements LoopTimer {
        private final Runnable task;
        private boolean running;
        private long deadlineNanos;
        private long queuedNanos = Long.MAX_VALUE;
        private long generation;

        Timer(Runnable task) {
            this.task = task;
        }

        @Override
        public void start(long delayNanos) {
            running = true;
            deadlineNanos = clock.nowNanos() + delayNanos;
            if (queuedNanos > deadlineNanos) {
                queue();
            }
        }

        private void queue() {
            queuedNanos = deadlineNanos;
            long mine = ++generation;
            at(clock.realNanosAt(deadlineNanos), () -> fire(mine));
        }

        private void fire(long mine) {
            if (mine != generation) {
                return;
            }
            queuedNanos = Long.MAX_VALUE;
            if (!running) {
                return;
            }
            if (deadlineNanos > clock.nowNanos()) {
                queue();
                return;
            }
            running = false;
            timerWakeUps += time.nowNanos() == lastTimerNanos ? 0 : 1;
            lastTimerNanos = time.nowNanos();
            task.run();
        }

        @Override
        public void cancel() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
