package carousel.service.maglev.xdp.internal;

import java.io.IOException;

/** Thrown if the load balancer's configuration does not fit into the XDP program's maps. */
final class PlaneFullException extends IOException {
    private static final long serialVersionUID = 1;

    PlaneFullException(int required, String what, int limit) {
        super("The configuration has " + required + " " + what + ", but the XDP program supports at most " + limit
                + ". Remove some, or delete maglev.interfaces to forward in user space.");
    }
}
