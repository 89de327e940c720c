package carousel.service.maglev.xdp.internal;

import java.io.IOException;

/** Thrown if a state exceeds the capacity of the XDP program. */
final class PlaneFullException extends IOException {
    private static final long serialVersionUID = 1;

    PlaneFullException(int wanted, String what, int most) {
        super(wanted + " " + what + ", and the kernel's program holds " + most
                + ": take out some, or leave the interfaces to the plane in user space.");
    }
}
