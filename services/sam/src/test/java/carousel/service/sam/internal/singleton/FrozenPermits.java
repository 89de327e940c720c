package carousel.service.sam.internal.singleton;

import carousel.service.sam.internal.lease.Permit;

/** Freezes permits without a placement. */
public final class FrozenPermits {
    private FrozenPermits() {}

    public static void setFrozen(Permit permit, boolean isFrozen) {
        permit.setFrozen(isFrozen);
    }
}
