package carousel.service.maglev.internal.common.agreement;

import java.net.InetAddress;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How much a node's result says about a backend, from least to most. A node declares a lower weight by adding a remark
 * to {@link HealthResults#dead}.
 */
public enum VoteWeight {
    /** The node could not run the check. */
    NONE,
    /** The backend is on the node's own host, or the node cannot forward any address. */
    WEAK,
    /** The node has checked the backend over the network. */
    FULL;

    /** The remark of a node that cannot forward any address. */
    public static final String BLOCKED = "?blocked";

    private static final String REMARK = "?";
    private static final String NOT_RUN = "?not-run ";
    private static final String LOCAL = "?local ";

    /** Returns the remark for a probe that the node could not run. */
    public static String notRun(String probe) {
        return NOT_RUN + probe;
    }

    /** Returns the remark for a backend on the node's own host. */
    public static String local(InetAddress backend) {
        return LOCAL + backend.getHostAddress();
    }

    static boolean hasRemarks(HealthResults results) {
        return results.dead().stream().anyMatch(name -> name.startsWith(REMARK));
    }

    /** Returns the backends on the sender's host, as {@link InetAddress#getHostAddress} formats them. */
    static Set<String> localBackends(HealthResults results) {
        return results.dead().stream()
                .filter(name -> name.startsWith(LOCAL))
                .map(name -> name.substring(LOCAL.length()))
                .collect(Collectors.toSet());
    }

    /** Returns the weight of a node's result for a probe, whose name ends with the backend's address. */
    static VoteWeight of(HealthResults results, String probe) {
        Set<String> dead = results.dead();
        if (dead.contains(notRun(probe)) || (!results.isComplete() && !dead.contains(probe))) {
            return NONE;
        }
        boolean isLocal = dead.contains(LOCAL + probe.substring(probe.lastIndexOf(' ') + 1));
        return isLocal || dead.contains(BLOCKED) ? WEAK : FULL;
    }
}
