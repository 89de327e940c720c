package carousel.service.sam.internal.singleton.placement;

import carousel.service.sam.internal.singleton.lease.Permit;

/** Freezes permits without a placement. */
public final class FrozenPermits {
    private FrozenPermits() {}

    public static void setFrozen(Permit permit, boolean isFrozen) {
        permit.setFrozen(isFrozen);
    }
}
