package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.common.group.PeerReply;
import java.util.Set;
import java.util.SortedMap;

/**
 * The result of a cluster-wide change.
 *
 * @param isAdopted whether the change is now part of the desired state of all nodes
 * @param replies the reply of each participating node, with any errors
 * @param rolledBack the nodes that have confirmed that they run the previous state
 */
record ChangeOutcome(boolean isAdopted, SortedMap<GroupMember, PeerReply> replies, Set<GroupMember> rolledBack) {}
