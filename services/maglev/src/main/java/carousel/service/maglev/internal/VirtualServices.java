package carousel.service.maglev.internal;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.firewall.Evidence;
import carousel.service.maglev.internal.common.control.MaglevService.Report;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.common.reconcile.NodeCondition;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer.Announcement;

/**
 * Tells whether this node serves each virtual address. It combines the readiness on which the hook and the election
 * act with their results.
 */
record VirtualServices(NodeCondition condition, Report report) {
    boolean isFiltered(VirtualAddress service) {
        return condition.readiness().firewall(service.address()) != Evidence.NONE;
    }

    /** Returns the readiness of an address, which for a floating one includes what prevents the node from owning it. */
    Status readiness(VirtualAddress service) {
        Status forwarding = condition.readiness().of(service);
        return FloatingView.obstacle(report.floating(), service.address())
                .filter(reason -> forwarding.level() == Level.READY)
                .map(Status::blocked)
                .orElse(forwarding);
    }

    boolean isReady(VirtualAddress service) {
        return readiness(service).level() == Level.READY && !isFiltered(service);
    }

    /** Returns whether the node never attracts the packets of an address: it may not own it, and has no hook. */
    boolean isExcluded(VirtualAddress service) {
        return !condition.announcements().containsKey(service.address())
                && report.floating().stream()
                        .anyMatch(floating -> floating.role() == Role.EXCLUDED
                                && floating.addresses().contains(service.address()));
    }

    ServiceOffer offer(VirtualAddress service) {
        ServiceId id = new ServiceId(ServiceId.Kind.VIRTUAL_ADDRESS, service.name());
        Announcement route = condition.announcements().get(service.address());
        if (report.stalls().ofForwarding()) {
            return ServiceOffer.unusable(id, 0, false, "It has stopped checking its data planes.");
        }
        if (isFiltered(service)) {
            return ServiceOffer.unusable(id, 0, false, "Its firewall seems to drop the packets.");
        }
        if (!isReady(service)) {
            return ServiceOffer.unusable(id, 0, false, "It cannot forward to the pool.");
        }
        if (route != null && route != Announcement.ANNOUNCED) {
            return ServiceOffer.unusable(id, 0, false, "Its hook has not announced the route.");
        }
        return ServiceOffer.usable(id, 0, false);
    }
}
