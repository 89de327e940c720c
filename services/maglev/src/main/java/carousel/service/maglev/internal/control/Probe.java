package carousel.service.maglev.internal.control;

import carousel.service.maglev.internal.control.Configuration.Check;
import java.net.InetAddress;

/** A health check of one address, shared by all backends with that check and address. */
record Probe(Check check, InetAddress address) {
    /** Returns the name by which members report this probe to each other. */
    String name() {
        return check.name() + " " + address.getHostAddress();
    }
}
