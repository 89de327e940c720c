package carousel.api.cpg;

import carousel.api.totem.RingId;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives ring changes without being a member of a group. See {@link Cpg#trackRing}. */
@ConsumerType
@FunctionalInterface
public interface RingListener {
    /** Handles a new ring. Called after all groups have been updated for it. */
    void ringChanged(RingId ring, List<Integer> members);
}
