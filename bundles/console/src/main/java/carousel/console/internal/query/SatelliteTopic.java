package carousel.console.internal.query;

import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** A {@link SatelliteOverview} as consoles exchange it. */
record SatelliteTopic(
        List<Satellite> satellites,
        List<Parent> parents,
        String rebalancing,
        String rebalancingReason,
        List<Certificate> certificates) {
    /** The response of a node that is not a parent. */
    static final SatelliteTopic NONE = new SatelliteTopic(List.of(), List.of(), "", "", List.of());

    /** A satellite. The parents and the certificate's expiry are 0 if there are none. */
    record Satellite(
            int id,
            String name,
            String address,
            int parent,
            int pinnedParent,
            String state,
            String reason,
            long expiryMillis) {}

    record Parent(int id, int satelliteCount, boolean draining) {}

    record Certificate(String description, long expiryMillis) {}

    static SatelliteTopic of(SatelliteOverview overview) {
        return new SatelliteTopic(
                overview.satellites().stream().map(SatelliteTopic::satellite).toList(),
                overview.parents().stream()
                        .map(parent -> new Parent(parent.nodeId(), parent.satelliteCount(), parent.draining()))
                        .toList(),
                overview.rebalancing().state().label(),
                overview.rebalancing().reason(),
                overview.certificates().stream()
                        .map(one ->
                                new Certificate(one.description(), one.expiry().toEpochMilli()))
                        .toList());
    }

    private static Satellite satellite(SatelliteStatus status) {
        return new Satellite(
                status.nodeId(),
                status.name(),
                status.address(),
                status.parentId(),
                status.pinnedParentId(),
                status.state().label(),
                status.reason(),
                Objects.requireNonNullElse(status.certificateExpiry(), Instant.EPOCH)
                        .toEpochMilli());
    }
}
