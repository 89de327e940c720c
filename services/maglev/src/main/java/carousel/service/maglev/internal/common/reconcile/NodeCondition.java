package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.maglev.PlaneStatus;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of the last pass of the reconcile loop.
 *
 * @param planes the status of each data plane by name, in the order in which a packet passes through them
 * @param problems all problems, including those of the data planes
 * @param announcements what routers know about each address; empty if the node has no hook
 * @param standbyBackends see {@link Placement#standby}
 */
public record NodeCondition(
        AddressReadiness readiness,
        Map<String, PlaneStatus> planes,
        List<Problem> problems,
        Map<InetAddress, RouteAnnouncer.Announcement> announcements,
        Set<String> standbyBackends) {}
