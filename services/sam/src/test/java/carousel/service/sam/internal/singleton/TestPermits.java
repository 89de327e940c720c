package carousel.service.sam.internal.singleton;

import carousel.api.totem.Lease;
import carousel.service.sam.internal.lease.NodeLease;
import carousel.service.sam.internal.lease.Permit;

/** Grants permits without a placement. */
public final class TestPermits {
    private TestPermits() {}

    public static Permit grant(NodeLease lease, long token) {
        return lease.grant(token, Lease.NOT_REQUIRED);
    }
}
