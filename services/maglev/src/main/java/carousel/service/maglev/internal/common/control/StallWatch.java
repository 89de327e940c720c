package carousel.service.maglev.internal.common.control;

import java.util.function.LongSupplier;

/**
 * Notices that the reconcile loop or the loop of the floating addresses hangs. It adds up the nominal intervals of the
 * balancer's polls instead of reading a clock, so a pause of the whole process is no evidence. Use only on the event loop.
 */
final class StallWatch {
    /** The interval of the polls while there is nothing to forward. Each poll requests a pass. */
    static final int IDLE_POLL_SECONDS = 5;

    /** This is three times the longest interval between two passes. */
    private static final int MAX_SECONDS = 15;

    private static final class Loop {
        private final LongSupplier passCount;
        private long lastCount;
        private int secondsWithoutPass;

        Loop(LongSupplier passCount) {
            this.passCount = passCount;
        }

        void poll(int seconds) {
            long count = passCount.getAsLong();
            // A loop without a first pass may not be needed, and has no result that could be out of date.
            boolean hasMissedPass = count == lastCount && count > 0;
            // The last pass may have ended in the first second of a long interval, which must not delay the verdict.
            secondsWithoutPass = hasMissedPass ? Math.min(secondsWithoutPass + seconds, MAX_SECONDS) : seconds - 1;
            lastCount = count;
        }

        boolean isInDoubt() {
            return secondsWithoutPass >= IDLE_POLL_SECONDS;
        }

        boolean isStalled() {
            return secondsWithoutPass == MAX_SECONDS;
        }
    }

    private final Loop forwarding;
    private final Loop floating;

    /** The arguments return how many passes of each loop have ended. */
    StallWatch(LongSupplier forwardingPasses, LongSupplier floatingPasses) {
        forwarding = new Loop(forwardingPasses);
        floating = new Loop(floatingPasses);
    }

    /** Records a poll that comes so many seconds after the last. */
    void poll(int seconds) {
        forwarding.poll(seconds);
        floating.poll(seconds);
    }

    /** Returns whether a loop has gone without a pass for so long that the next poll must follow within a second. */
    boolean isInDoubt() {
        return forwarding.isInDoubt() || floating.isInDoubt();
    }

    Stalls current() {
        return new Stalls(forwarding.isStalled(), floating.isStalled());
    }
}
