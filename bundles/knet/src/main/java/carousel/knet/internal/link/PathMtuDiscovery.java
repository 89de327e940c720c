package carousel.knet.internal.link;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.knet.internal.CurrentSettings;
import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.Ping;
import org.jspecify.annotations.Nullable;

/**
 * Finds the largest packet that passes one link (knet-wire 5.3). It tries the maximum size first and then does a binary
 * search. If the transport reports a limit, that size is tried next.
 *
 * <p>libknet waits a full heartbeat timeout for each probe, and much longer with crypto, so it needs minutes on a path
 * that silently drops large packets. This class uses a short timeout, and confirms only the final result with the full
 * timeout. If the smallest unanswered size then passes, the peer is merely slow, and the search restarts with the full
 * timeout for every probe.
 *
 * <p>A lost probe must not be mistaken for a limit, because an MTU below the safe minimum blocks the link until the
 * next search. So a probe with the full timeout is sent several times if its size should pass or pings are being lost.
 */
public final class PathMtuDiscovery {
    private enum State {
        /** No search is running. */
        IDLE,
        /** A probe has been sent, and the timer limits the wait for its reply. */
        PROBING,
        /** The smallest probe that got no reply has been resent with the full timeout, to confirm that it fails. */
        CONFIRMING,
        /** The probe was too long for the transport. The timer sends the next one in a later event loop iteration. */
        TOO_LONG
    }

    /** The maximum number of probes per discovery: enough for two binary searches, with a margin. */
    private static final int MAX_ATTEMPTS = 50;

    private static final int COPIES_OF_DOUBTFUL_PROBE = 12;
    private static final int MAX_ON_WIRE_BYTES = 65_535;

    /** The timeout of a probe during the binary search is this time plus a few round trips. */
    private static final long SHORT_TIMEOUT_NANOS = 100_000_000L;

    private static final int SHORT_TIMEOUT_ROUND_TRIPS = 4;
    private static final long NANOS_PER_MICRO = 1000;

    /** Timeout multiplier with crypto, because the peer needs time to decrypt a long probe. */
    private static final int ENCRYPTED_TIMEOUT_FACTOR = 2;

    private final EventLoop loop;
    private final LinkStates linkStates;
    private final ControlSender control;
    private final CryptoSlots crypto;
    private final CurrentSettings settings;
    private final LoopTimer timer;

    private State state = State.IDLE;
    private @Nullable Link link;
    private boolean forced;
    private boolean succeededBefore;
    private long lastSuccessNanos;
    private int goodBytes;
    private int badBytes;
    private int onWireBytes;
    private int attempts;
    private int copiesLeft;
    private long copyIntervalNanos;

    /** The packet size expected to pass: the previous search's result, but at least the minimum MTU of IP. */
    private int expectedBytes = CryptoOverhead.IPV4_MINIMUM_BYTES;

    /** Whether the probe of size {@link #badBytes} timed out, as opposed to being rejected with an error. */
    private boolean isBadSilent;

    private int reportedMtuBytes;
    private boolean usesFullTimeout;

    /** Whether {@link #badBytes} is known not to pass, from a transport error or after the full timeout. */
    private boolean isBadCertain;

    public PathMtuDiscovery(
            EventLoop loop,
            LinkStates linkStates,
            ControlSender control,
            CryptoSlots crypto,
            CurrentSettings settings) {
        this.loop = loop;
        this.linkStates = linkStates;
        this.control = control;
        this.crypto = crypto;
        this.settings = settings;
        this.timer = loop.newTimer(this::timerFired);
    }

    int expectedBytes() {
        return expectedBytes;
    }

    /** Requests a search at the next tick, regardless of the interval. */
    void force() {
        forced = true;
    }

    /** Cancels a running search without a result. */
    void abort() {
        state = State.IDLE;
        timer.cancel();
    }

    /** Starts a search if one is due. */
    void tick(Link owner, long now) {
        if (state != State.IDLE || settings.isMtuManual() || !owner.isConnected() || !owner.heartbeat.hasSentPing()) {
            return;
        }
        boolean isPeriodOver = now - lastSuccessNanos >= settings.pmtudIntervalNanos();
        if (forced || !succeededBefore || (isPeriodOver && !owner.pings.isSuspect())) {
            forced = false;
            link = owner;
            goodBytes = crypto.overhead().encryptedBytes(Ping.LENGTH) + owner.headersBytes();
            usesFullTimeout = false;
            attempts = 0;
            probeMaximum(owner);
        }
    }

    private void probeMaximum(Link owner) {
        badBytes = 0;
        isBadCertain = true;
        isBadSilent = false;
        onWireBytes = MAX_ON_WIRE_BYTES;
        probe(owner, State.PROBING);
    }

    /** Handles a reply and continues the search. Ignores replies to earlier, shorter probes. */
    public void replied(int repliedBytes) {
        Link owner = link;
        if (owner == null || (state != State.PROBING && state != State.CONFIRMING) || repliedBytes < onWireBytes) {
            return;
        }
        timer.cancel();
        goodBytes = repliedBytes;
        if (state == State.CONFIRMING || repliedBytes > onWireBytes) {
            usesFullTimeout = true;
            probeMaximum(owner);
        } else if (!isFinished()) {
            onWireBytes = (goodBytes + badBytes) / 2;
            probe(owner, State.PROBING);
        } else if (!isBadCertain) {
            onWireBytes = badBytes;
            probe(owner, State.CONFIRMING);
        } else {
            found(owner);
        }
    }

    private void found(Link owner) {
        state = State.IDLE;
        succeededBefore = true;
        expectedBytes = Math.max(goodBytes, CryptoOverhead.IPV4_MINIMUM_BYTES);
        owner.mtu.setLimitSilent(isBadSilent);
        lastSuccessNanos = loop.nanoTime();
        linkStates.mtuFound(owner, crypto.overhead().dataMtu(goodBytes - owner.headersBytes()));
    }

    /**
     * Handles a report that a packet on this link was too long for the transport or a router. If the current probe is
     * at least as long, it has failed too.
     *
     * @param packetSizeBytes the packet's length without IP and transport headers
     * @param pathMtuBytes the reported path MTU, or 0 if unknown
     * @return whether the packet was the current probe
     */
    public boolean packetTooLong(int packetSizeBytes, int pathMtuBytes) {
        Link owner = link;
        if ((state != State.PROBING && state != State.CONFIRMING) || owner == null) {
            return false;
        }
        int tooLongBytes = packetSizeBytes + owner.headersBytes();
        if (tooLongBytes <= onWireBytes) {
            reportedMtuBytes = pathMtuBytes;
            state = State.TOO_LONG;
            timer.start(0);
        }
        return tooLongBytes == onWireBytes;
    }

    private void timerFired() {
        Link owner = link;
        if (owner == null || state == State.IDLE) {
            return;
        }
        if (owner.pings.isFailing(loop.nanoTime())) {
            abort(); // pings fail too, so the lost probe says nothing about the MTU
            force();
            return;
        }
        if (state != State.TOO_LONG && copiesLeft > 0) {
            sendCopy(owner);
            return;
        }
        isBadSilent = state != State.TOO_LONG;
        if (state == State.CONFIRMING) {
            found(owner);
            return;
        }
        if (state == State.TOO_LONG) {
            // Ignore a reported limit that is below a size that has already passed.
            boolean isReported = reportedMtuBytes > goodBytes && reportedMtuBytes < onWireBytes;
            badBytes = isReported ? reportedMtuBytes + 1 : onWireBytes;
            onWireBytes = isReported ? reportedMtuBytes : (goodBytes + badBytes) / 2;
            isBadCertain = true;
        } else {
            badBytes = onWireBytes;
            onWireBytes = (goodBytes + badBytes) / 2;
            isBadCertain = usesFullTimeout;
        }
        probe(owner, State.PROBING);
    }

    private void probe(Link owner, State newState) {
        if (attempts == MAX_ATTEMPTS) {
            state = State.IDLE;
            succeededBefore = false;
            linkStates.mtuNotFound(owner);
            return;
        }
        attempts++;
        CryptoOverhead overhead = crypto.overhead();
        onWireBytes = overhead.encryptedBytes(plainBytes(owner)) + owner.headersBytes();
        state = newState;
        boolean isDoubtful =
                onWireBytes <= expectedBytes || owner.pings.lossPercent() > 0 || owner.pings.isOverdue(loop.nanoTime());
        copiesLeft = isDoubtful && (usesFullTimeout || state == State.CONFIRMING) ? COPIES_OF_DOUBTFUL_PROBE : 1;
        copyIntervalNanos = timeoutNanos(owner) / copiesLeft;
        sendCopy(owner);
    }

    private void sendCopy(Link owner) {
        copiesLeft--;
        timer.start(copyIntervalNanos);
        control.probe(owner, onWireBytes, plainBytes(owner));
    }

    private int plainBytes(Link owner) {
        return crypto.overhead().dataMtu(onWireBytes - owner.headersBytes()) + Header.MAX_BYTES;
    }

    private boolean isFinished() {
        int block = crypto.overhead().blockBytes();
        if (block == 0) {
            return onWireBytes == MAX_ON_WIRE_BYTES || badBytes == onWireBytes + 1 || badBytes == goodBytes;
        }
        return onWireBytes + block >= MAX_ON_WIRE_BYTES || (badBytes != 0 && badBytes <= onWireBytes + block);
    }

    private long timeoutNanos(Link owner) {
        long fullNanos =
                owner.heartbeat.adjustedTimeoutNanos() * (crypto.encryptsOutgoing() ? ENCRYPTED_TIMEOUT_FACTOR : 1);
        long shortNanos =
                SHORT_TIMEOUT_NANOS + SHORT_TIMEOUT_ROUND_TRIPS * owner.heartbeat.latencyMicros() * NANOS_PER_MICRO;
        return usesFullTimeout || state == State.CONFIRMING ? fullNanos : Math.min(shortNanos, fullNanos);
    }
}
