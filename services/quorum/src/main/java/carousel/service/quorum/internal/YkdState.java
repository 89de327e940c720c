package carousel.service.quorum.internal;

import java.util.List;
import java.util.Set;

/**
 * A node's history of primary components, which it sends to the other members (totem-wire 12.7).
 *
 * @param lastPrimary the last primary component that this node was in; initially without members
 * @param ambiguous the components attempted since then whose outcome this node does not know
 * @param sessionId the highest id of any component that this node took part in
 */
record YkdState(Session lastPrimary, List<Session> ambiguous, int sessionId) {
    static final YkdState INITIAL = new YkdState(new Session(Set.of(), 0), List.of(), 0);

    /** An attempt to form a primary component (a quorate partition). Later attempts have higher ids. */
    record Session(Set<Integer> members, int id) {
        /**
         * Returns whether the nodes may form the next component, which requires at least half of this one's members. As
         * in Corosync, exactly half is enough, so both halves of an even split can be quorate.
         */
        boolean mayBeFollowedBy(Set<Integer> nodes) {
            long present = members.stream().filter(nodes::contains).count();
            return 2 * present >= members.size();
        }
    }
}
