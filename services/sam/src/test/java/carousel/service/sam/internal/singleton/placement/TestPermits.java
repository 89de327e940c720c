package carousel.service.sam.internal.singleton.placement;

import carousel.api.totem.Lease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;

/** Grants permits without a placement. */
public final class TestPermits {
    private TestPermits() {}

    public static Permit grant(NodeLease lease, long token) {
        return lease.grant(token, Lease.NOT_REQUIRED);
    }
}
