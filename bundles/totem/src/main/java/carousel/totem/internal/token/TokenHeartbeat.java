package carousel.totem.internal.token;

import carousel.api.internal.log.Priority;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;

/**
 * Detects token loss before the token timeout expires. Disabled by default. Every token, even a duplicate, counts as a
 * heartbeat, and the token is considered lost after several heartbeats in a row are missed (B rules of totem-protocol
 * 11).
 */
public final class TokenHeartbeat {
    private final RingContext context;
    private final LoopTimer timer;

    TokenHeartbeat(RingContext context, RingTransitions states) {
        this.context = context;
        timer = context.newTimer(
                () -> { // B-3: expiry is handled like a token loss
                    RingContext.LOG.info(
                            Priority.NOTICE,
                            "HeartBeat Timer expired Invoking token loss mechanism in state {} ",
                            states.current());
                    states.tokenLost();
                });
    }

    public static long timeoutMillis(TotemSettings settings) {
        return settings.heartbeatFailuresAllowed() * settings.tokenRetransmitMillis()
                + settings.maxNetworkDelayMillis();
    }

    /**
     * Returns whether the heartbeat is enabled and its timeout is shorter than the token timeout (protocol rule B-1).
     */
    public static boolean isUsed(TotemSettings settings) {
        return settings.heartbeatFailuresAllowed() > 0 && timeoutMillis(settings) < settings.tokenMillis();
    }

    /** Restarts the heartbeat timer because a token has arrived (protocol rule B-2). */
    void tokenReceived() {
        if (isUsed(context.settings)) {
            context.start(timer, timeoutMillis(context.settings));
        } else {
            timer.cancel();
        }
    }

    /** Stops the timer while this node holds the token or no token is circulating. */
    void cancel() {
        timer.cancel();
    }
}
