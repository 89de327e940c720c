package carousel.service.sam.internal.singleton;

import carousel.api.totem.Lease;

/** Grants permits without a placement. */
public final class TestPermits {
    private TestPermits() {}

    public static Permit grant(NodeLease lease, long token) {
        return lease.grant(token, Lease.NOT_REQUIRED);
    }
}
