package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import java.util.SortedMap;

/**
 * The result of a cluster-wide change.
 *
 * @param isAdopted whether the change is now part of the desired state of all nodes; if not, it was rolled back
 * @param replies the reply of each participating node, with any errors
 */
record ChangeOutcome(boolean isAdopted, SortedMap<GroupMember, PeerReply> replies) {}
