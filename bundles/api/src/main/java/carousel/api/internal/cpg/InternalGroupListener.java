package carousel.api.internal.cpg;

import carousel.api.cpg.GroupListener;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The listener of a node's own service in an {@link InternalGroup}. Joining with it makes the session a participant.
 * {@link #delivered} is called only for messages of participants, and {@link #membershipChanged} lists only
 * participants. Applications use a plain {@link GroupListener}.
 */
@ConsumerType
public interface InternalGroupListener extends GroupListener {
    /**
     * Receives every membership change, including those of observers. The default calls {@link #membershipChanged} if
     * the participants have changed. Override it if the service must react to observers too.
     */
    default void groupChanged(InternalGroupChange change) {
        if (change.changesParticipants()) {
            membershipChanged(change.participants());
        }
    }
}
