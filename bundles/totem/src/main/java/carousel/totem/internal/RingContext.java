package carousel.totem.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.membership.DepartureLog;
import carousel.totem.internal.message.FramePool;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.token.LastToken;
import carousel.totem.internal.wire.ValidationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The dependencies, settings and protocol variables that all parts of a member share (totem-protocol 2). The ring state
 * is in {@link RingStates}.
 */
public final class RingContext {
    public static final Logger LOG = SubsystemLog.of("TOTEM");
    public static final Logger PROBLEM_LOG = SubsystemLog.ofProblems("TOTEM");
    public static final Logger MAIN_LOG = SubsystemLog.of("MAIN");

    /** The current settings. No other class caches them, so a change takes effect by assigning this field. */
    public TotemSettings settings;

    public final int nodeId;
    public final EventLoop loop;
    public final TotemNetwork network;
    public final RingStore store;
    public final TotemListener listener;
    public final SequenceStart start;
    public final FramePool pool = new FramePool();
    public final RingVotes votes = new RingVotes();
    public final Statistics statistics = new Statistics();
    final DropLog dropLog = new DropLog();
    public final LastToken lastToken;

    /** Set between start and stop. */
    public boolean running;
    /** Set while this member is leaving and its last messages are waiting for the token. */
    public boolean isLeaving;
    /** Set while the listener wants a call after each token visit. */
    public boolean wantsTokenSteps;
    /** Whether this member takes part in token parking (totem-protocol 24). */
    public boolean isParkingEnabled;
    /** The nodes of the configuration, or none if they are unknown. */
    public final NodeSet configuredNodes = new NodeSet();

    /**
     * The current ring id (Corosync's my_ring). In COMMIT and RECOVERY it is already the new ring's id, and it keeps
     * that value if the ring fails to form (protocol rule X-4).
     */
    public RingId ringId = RingId.NONE;
    /** The most recently installed ring, or this node's initial ring id (Corosync's my_old_ring). */
    public RingId installedRingId = RingId.NONE;
    /** The last ring for which this node has entered RECOVERY. No member can install a ring before all have done so. */
    public RingId recoveredRingId = RingId.NONE;
    /** The highest ring sequence seen, unsigned. */
    public long ringSequenceMax;
    /** Members of the installed ring; empty until the first is installed. */
    public final NodeSet members = new NodeSet();
    /** Members of the ring being formed, and of the current one once it is installed. */
    public final NodeSet newMembers = new NodeSet();
    /** Members that have sent a leave message since the last ring was installed (protocol rule J-4). */
    public final NodeSet leavers = new NodeSet();
    /** Members that have left, for diagnosis. */
    public final DepartureLog departureLog = new DepartureLog();
    /**
     * The messages of the installed ring. None are added while a new ring forms, so they are still intact if that ring
     * fails (protocol rule X-4).
     */
    public MessageWindow ringWindow;
    /** Messages of the ring being recovered, which encapsulate those of the old ring. */
    public MessageWindow recoveryWindow;
    /** Sequence number of the last delivered message. */
    public int highDelivered;
    /**
     * True from the delivery of the transitional configuration until the services have synchronised. While it is true,
     * new messages go to the transitional send queue (protocol rule D-6).
     */
    public boolean waitingForTransition;
    /**
     * True from the installation of a new ring until the services have synchronised. While it is true, received
     * fragments go to the transitional reassembly buffers (protocol rule D-5).
     */
    public boolean transitionalStreams;

    private final List<LoopTimer> timers = new ArrayList<>();

    RingContext(
            TotemSettings settings,
            EventLoop loop,
            TotemNetwork network,
            RingStore store,
            TotemListener listener,
            SequenceStart start) {
        this.settings = settings;
        this.nodeId = settings.nodeId();
        this.loop = loop;
        this.network = network;
        this.store = store;
        this.listener = listener;
        this.start = start;
        ringWindow = new MessageWindow(pool, start.messageSeq());
        recoveryWindow = new MessageWindow(pool, start.messageSeq());
        highDelivered = start.messageSeq();
        lastToken = new LastToken(network);
    }

    /** Returns whether a committed ring has not been installed yet, or its services are still synchronising. */
    public boolean isChangingRing() {
        return waitingForTransition || ringId.sequence() != installedRingId.sequence();
    }

    public boolean isRepresentative() {
        return ringId.representative() == nodeId;
    }

    /**
     * Records a ring sequence number that is in use, so that the next ring gets a higher one (protocol rules J-0, K-1).
     */
    public void recordRingSequence(long sequence) {
        if (Long.compareUnsigned(ringSequenceMax, sequence) < 0) {
            ringSequenceMax = sequence;
        }
    }

    /** Creates a timer that does not fire after the member has stopped. If the task throws, the member stops. */
    public LoopTimer newTimer(Runnable task) {
        LoopTimer timer = loop.newTimer(() -> guard(task));
        timers.add(timer);
        return timer;
    }

    public void start(LoopTimer timer, long millis) {
        timer.start(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Runs a task unless the member has stopped. If the task throws, the member stops. */
    public void guard(Runnable task) {
        if (!running) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError broken) { // the state may be inconsistent now
            fail(broken);
        }
    }

    void stop() {
        running = false;
        for (LoopTimer timer : timers) {
            timer.cancel();
        }
    }

    /** Counts a dropped datagram or message and logs it at a limited rate. */
    public void drop(ValidationResult verdict, int length) {
        statistics.count(RingCounter.RX_MSG_DROPPED);
        dropLog.dropped(verdict, length, loop.nanoTime());
    }

    /** Stops the member after a fatal error and reports the cause to the listener. */
    public void fail(Throwable cause) {
        if (!running) {
            return;
        }
        LOG.error("Totem stopped after a fatal error: {}", cause.toString());
        stop();
        listener.failed(cause);
    }
}
