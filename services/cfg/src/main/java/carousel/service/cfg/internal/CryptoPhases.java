package carousel.service.cfg.internal;

import carousel.api.loop.LoopTimer;
import carousel.api.service.ServiceContext;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the phases of an encryption key change. A node sends "activate" when it has loaded the new key, and
 * "clean up" when it has started to encrypt with that key.
 *
 * <p>Corosync does not wait for the other members: it switches to the new key when its own "activate" is delivered, and
 * discards the old key when its own "clean up" is delivered. A member that has missed the reload request because of
 * packet loss can then no longer decrypt anything and drops out of the ring. Carousel therefore takes each step only
 * after all members have announced the same phase, or after a timeout. The timeout is needed because a member whose key
 * has not changed announces nothing.
 *
 * <p>Use it on the event loop only.
 */
final class CryptoPhases {
    /**
     * How long to wait for other members, in token timeouts. A node that is silent for that long is no longer a member.
     */
    private static final int TIMEOUT_TOKENS = 2;

    private enum Stage {
        /** No key change is in progress on this node. */
        NONE,
        /** The new key is loaded, but the reload may still fail because host names are being resolved. */
        EXPECTED,
        /** The new key is loaded, and the old key is in use. */
        PREPARED,
        /** The new key is in use, and the old key is still accepted. */
        ACTIVE
    }

    private final IntConsumer sendPhase;
    private final Runnable onIdle;
    private final Set<Integer> members = new HashSet<>();
    private final Set<Integer> activated = new HashSet<>();
    private final Set<Integer> cleaned = new HashSet<>();
    private Stage stage = Stage.NONE;
    private @Nullable ServiceContext ring;
    private @Nullable LoopTimer timeout;

    /**
     * Creates the coordinator.
     *
     * @param sendPhase multicasts a phase to all members
     * @param onIdle called when a change has finished on all members, as far as this node knows
     */
    CryptoPhases(IntConsumer sendPhase, Runnable onIdle) {
        this.sendPhase = sendPhase;
        this.onIdle = onIdle;
    }

    void attach(ServiceContext newRing) {
        ring = newRing;
        timeout = newRing.loop().newTimer(this::timedOut);
    }

    void detach() {
        stopWaiting();
        timeout = null;
        ring = null;
        stage = Stage.NONE;
        activated.clear();
        cleaned.clear();
    }

    /** Records that the new key is loaded, before the reload has succeeded. Other members may start to use it. */
    void expect() {
        if (stage == Stage.NONE) {
            stage = Stage.EXPECTED;
        }
    }

    /** Announces that this node has loaded the new key. */
    void begin() {
        if (stage == Stage.NONE || stage == Stage.EXPECTED) {
            stage = Stage.PREPARED;
            sendPhase.accept(CfgMessages.ACTIVATE);
        }
    }

    /** Abandons the key change after a failed reload. Returns true if the new key is unused and may be discarded. */
    boolean withdraw() {
        if (stage != Stage.EXPECTED) {
            return false;
        }
        stage = Stage.NONE;
        return true;
    }

    /** Returns whether a key change is in progress on this node or, as far as it knows, on another member. */
    boolean isBusy() {
        return stage != Stage.NONE || !cleaned.containsAll(activated);
    }

    /** Sets the members of a new ring and stops waiting for nodes that left. */
    void members(List<Integer> newMembers) {
        members.clear();
        members.addAll(newMembers);
        activated.retainAll(members);
        cleaned.retainAll(members);
        advance();
    }

    void received(int phase, int sender) {
        boolean own = ring != null && sender == ring.nodeId();
        switch (phase) {
            case CfgMessages.ACTIVATE -> {
                activated.add(sender);
                cleaned.remove(sender);
                if (stage == Stage.EXPECTED) {
                    begin(); // another member has accepted the new configuration
                }
            }
            case CfgMessages.CLEAN_UP -> {
                cleaned.add(sender);
                if ((stage == Stage.PREPARED || stage == Stage.EXPECTED) && !own) {
                    activate(); // switch now: a Corosync sender is about to discard the old key
                }
            }
            default -> {
                return;
            }
        }
        if (own) {
            waitForOthers();
        }
        advance();
    }

    private void waitForOthers() {
        if (ring != null && timeout != null && stage != Stage.NONE) {
            long tokenMillis = ring.control().configuration().totem().tokenMillis();
            timeout.start(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_TOKENS * tokenMillis));
        }
    }

    private void stopWaiting() {
        if (timeout != null) {
            timeout.cancel();
        }
    }

    private void advance() {
        if (ring == null) {
            return;
        }
        int own = ring.nodeId();
        if (stage == Stage.PREPARED && activated.contains(own) && activated.containsAll(members)) {
            activate();
        }
        if (stage == Stage.ACTIVE && cleaned.contains(own) && cleaned.containsAll(members)) {
            cleanUp();
        } else if (!isBusy()) {
            finish();
        }
    }

    private void activate() {
        stopWaiting();
        if (ring != null) {
            ring.control().activateCrypto();
        }
        stage = Stage.ACTIVE;
        sendPhase.accept(CfgMessages.CLEAN_UP);
    }

    private void cleanUp() {
        stopWaiting();
        if (ring != null) {
            ring.control().cleanUpCrypto();
        }
        stage = Stage.NONE;
        if (!isBusy()) {
            finish();
        }
    }

    private void finish() {
        activated.clear();
        cleaned.clear();
        onIdle.run();
    }

    private void timedOut() {
        switch (stage) {
            case PREPARED -> activate();
            case ACTIVE -> cleanUp();
            case NONE, EXPECTED -> {}
        }
    }
}
