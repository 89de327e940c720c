package carousel.service.maglev.xdp.internal;

import java.io.IOException;

/** Thrown if a state exceeds the capacity of the XDP program. */
final class PlaneFullException extends IOException {
    private static final long serialVersionUID = 1;

    PlaneFullException(int required, String what, int limit) {
        super(required + " " + what + ", and the kernel's program holds " + limit
                + ": take out some, or leave the interfaces to the plane in user space.");
    }
}
