package carousel.service.maglev.internal.balancer.packet;

import carousel.service.maglev.internal.balancer.packet.selection.KnownFlow;
import java.util.List;

/** A data plane whose flows can move to another balancer. The methods are thread-safe and may block. */
public interface FlowStore {
    /** Returns at most {@code limit} of the established flows to draining backends. */
    List<KnownFlow> drainingFlows(int limit);

    /** Adds the flows that the plane does not know yet. Returns the number that it has no space for. */
    int adopt(List<KnownFlow> flows);
}
