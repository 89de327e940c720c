package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import java.util.SortedMap;

/**
 * What came of a change.
 *
 * @param isAdopted whether it is in the catalogue; if not, it was taken back
 * @param replies of each node that took part: its problems, or that it had none
 */
record Outcome(boolean isAdopted, SortedMap<GroupMember, Reply> replies) {}
