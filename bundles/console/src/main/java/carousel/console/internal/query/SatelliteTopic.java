package carousel.console.internal.query;

import carousel.api.internal.CertificateValidity;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import java.util.List;

/** A {@link SatelliteOverview} as consoles exchange it. */
record SatelliteTopic(
        List<Satellite> satellites,
        List<Parent> parents,
        String rebalancing,
        String rebalancingReason,
        List<Certificate> certificates) {
    /** The response of a node that is not a parent. */
    static final SatelliteTopic NONE = new SatelliteTopic(List.of(), List.of(), "", "", List.of());

    /** A satellite. The parents and the certificate's times are 0 if there are none. */
    record Satellite(
            int id,
            String name,
            String address,
            int parent,
            int pinnedParent,
            String state,
            String reason,
            long expiryMillis,
            long warningMillis) {}

    record Parent(int id, int satelliteCount, boolean draining) {}

    record Certificate(String description, long expiryMillis, long warningMillis) {}

    static SatelliteTopic of(SatelliteOverview overview) {
        return new SatelliteTopic(
                overview.satellites().stream().map(SatelliteTopic::satellite).toList(),
                overview.parents().stream()
                        .map(parent -> new Parent(parent.nodeId(), parent.satelliteCount(), parent.draining()))
                        .toList(),
                overview.rebalancing().state().label(),
                overview.rebalancing().reason(),
                overview.certificates().stream()
                        .map(one -> new Certificate(
                                one.description(),
                                one.expiry().toEpochMilli(),
                                CertificateValidity.of(one).warningTime().toEpochMilli()))
                        .toList());
    }

    private static Satellite satellite(SatelliteStatus status) {
        CertificateValidity dates = CertificateValidity.of(status);
        return new Satellite(
                status.nodeId(),
                status.name(),
                status.address(),
                status.parentId(),
                status.pinnedParentId(),
                status.state().label(),
                status.reason(),
                dates == null ? 0 : dates.expiry().toEpochMilli(),
                dates == null ? 0 : dates.warningTime().toEpochMilli());
    }
}
