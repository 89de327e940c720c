package carousel.service.maglev.internal.common.health;

import java.net.InetAddress;
import java.util.List;

/**
 * A health check of one address, shared by all backends with that check and address.
 *
 * @param name unique on this node
 * @param paths the paths that must work, one for each pool with such a backend; empty to check only the address itself
 */
public record Probe(String name, Check check, InetAddress address, List<ServicePath> paths) {
    /** The start of the name of a probe that belongs to a floating address. */
    public static final String FLOATING_PREFIX = "floating/";

    /** Returns the name by which members report the probe of a backend to each other. */
    public static String name(Check check, InetAddress address) {
        return check.name() + " " + address.getHostAddress();
    }

    /** Returns whether the probe checks a backend. The result of any other probe concerns only this node. */
    public boolean isVotedOn() {
        return !name.startsWith(FLOATING_PREFIX);
    }
}
