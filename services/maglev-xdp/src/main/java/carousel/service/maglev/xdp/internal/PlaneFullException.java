package carousel.service.maglev.xdp.internal;

import java.io.IOException;

/** Thrown if a state exceeds the capacity of the XDP program. */
final class PlaneFullException extends IOException {
    private static final long serialVersionUID = 1;

    PlaneFullException(int required, String what, int limit) {
        super("The configuration has " + required + " " + what + ", but the XDP program supports at most " + limit
                + ". Remove some, or delete maglev.interfaces to forward in user space.");
    }
}
