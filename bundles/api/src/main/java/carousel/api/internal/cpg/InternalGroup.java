package carousel.api.internal.cpg;

import carousel.api.cpg.GroupName;
import java.util.Arrays;
import java.util.Optional;

/**
 * The process groups through which Carousel's own services cooperate.
 *
 * <p>A member of such a group is either a participant or an observer. A participant is a service that joined with an
 * {@link InternalGroupListener} on a Carousel node of the ring. Every other member is an observer: clients of the IPC
 * server, the shell, applications, and all members on satellites and on Corosync daemons. Observers can exchange
 * messages with each other, but participants neither receive their messages nor wait for them. A Carousel node does not
 * pass the messages of participants on to its clients and satellites.
 */
public enum InternalGroup {
    /** The group in which the load balancers agree on their configuration and on the health of backends. */
    LOAD_BALANCER("maglev"),
    /** The group in which ring nodes agree on which of them serves each satellite (a node outside the ring). */
    SATELLITES("carousel/satellites"),
    /** The group in which the nodes' web consoles exchange reports, actions and logs. */
    CONSOLE("carousel.consoles"),
    /** For nodes of 0.8.0: their consoles exchange unencrypted logs here, which this node's clients must not read. */
    UNENCRYPTED_CONSOLE("carousel.console"),
    /** The group in which nodes that have the administration key exchange commands and bundles. */
    ADMINISTRATION("carousel.administration"),
    /** The group in which the process supervisors agree on the node that runs each singleton application. */
    SUPERVISORS("carousel.sam"),
    /** The group in which a node asks the others for their problems. */
    HEALTH("carousel.health");

    private final String groupName;

    InternalGroup(String groupName) {
        this.groupName = groupName;
    }

    /** Returns the internal group with this name, or an empty result for the name of an ordinary group. */
    public static Optional<InternalGroup> named(GroupName name) {
        return Arrays.stream(values())
                .filter(group -> GroupName.of(group.groupName).equals(name))
                .findFirst();
    }

    /** Returns the name under which the group is joined. */
    public String groupName() {
        return groupName;
    }
}
