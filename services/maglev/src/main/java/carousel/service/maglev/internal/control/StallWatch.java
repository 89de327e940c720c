package carousel.service.maglev.internal.control;

import java.util.function.LongSupplier;

/**
 * Notices that the reconcile loop or the loop of the floating addresses hangs. It counts the balancer's polls instead of
 * time, so a pause of the whole process is no evidence. Use only on the event loop.
 */
final class StallWatch {
    /** The balancer polls once a second. This is three times the longest interval between two passes. */
    static final int MAX_POLLS = 15;

    private static final class Loop {
        private final LongSupplier passCount;
        private long lastCount;
        private int pollsWithoutPass;

        Loop(LongSupplier passCount) {
            this.passCount = passCount;
        }

        void poll() {
            long count = passCount.getAsLong();
            // A loop without a first pass may not be needed, and has no result that could be out of date.
            pollsWithoutPass = count == lastCount && count > 0 ? Math.min(pollsWithoutPass + 1, MAX_POLLS) : 0;
            lastCount = count;
        }

        boolean isStalled() {
            return pollsWithoutPass == MAX_POLLS;
        }
    }

    private final Loop forwarding;
    private final Loop floating;

    /** The arguments return how many passes of each loop have ended. */
    StallWatch(LongSupplier forwardingPasses, LongSupplier floatingPasses) {
        forwarding = new Loop(forwardingPasses);
        floating = new Loop(floatingPasses);
    }

    void poll() {
        forwarding.poll();
        floating.poll();
    }

    Stalls current() {
        return new Stalls(forwarding.isStalled(), floating.isStalled());
    }
}
