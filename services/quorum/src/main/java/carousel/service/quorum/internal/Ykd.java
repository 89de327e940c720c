package carousel.service.quorum.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.Priority;
import carousel.api.internal.service.GroupService;
import carousel.api.totem.RingId;
import carousel.service.quorum.internal.YkdState.Session;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The provider {@code corosync_ykd}: dynamic voting by Yeger-Lotem, Keidar and Dolev ("Dynamic Voting for Consistent
 * Primary Components", 1997). In a new ring every member sends its state. If the states allow it, every member then
 * sends an attempt to form the next primary component. A member becomes quorate only when it has all attempts.
 */
final class Ykd {
    /** Receives the quorum decision. */
    interface Decision {
        void decided(boolean quorate, RingId ring, List<Integer> members);
    }

    private static final Logger LOG = SubsystemLog.of("YKD");

    private enum Step {
        STATES,
        ATTEMPTS,
        DECIDED
    }

    private final GroupService.Sender sender;
    private final Decision decision;
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private final Map<Integer, YkdState> states = new HashMap<>();
    private final Set<Integer> attempts = new HashSet<>();
    private YkdState own = YkdState.INITIAL;
    private Step step = Step.DECIDED;
    private RingId ring = RingId.NONE;
    private Set<Integer> members = Set.of();

    Ykd(GroupService.Sender sender, Decision decision) {
        this.sender = sender;
        this.decision = decision;
    }

    /** Starts a new vote. The ring is not quorate until its members have agreed. */
    void ringFormed(List<Integer> newMembers, RingId newRing) {
        members = new TreeSet<>(newMembers);
        ring = newRing;
        states.clear();
        attempts.clear();
        unsent.clear();
        step = Step.STATES;
        decision.decided(false, ring, newMembers);
        if (newMembers.size() > YkdMessages.MAX_ENTRIES) {
            LOG.error(
                    "No quorum: corosync_ykd supports at most {} members, but this ring has {}. Use corosync_votequorum.",
                    YkdMessages.MAX_ENTRIES,
                    newMembers.size());
            step = Step.DECIDED;
            return;
        }
        unsent.add(YkdMessages.state(own));
    }

    /** Sends queued messages. Returns false if some remain. */
    boolean send() {
        while (!unsent.isEmpty() && sender.multicast(unsent.element())) {
            unsent.remove();
        }
        return unsent.isEmpty();
    }

    void received(int senderNodeId, ByteBuffer message) {
        ByteBuffer read = message.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        String error = YkdMessages.validate(read);
        if (error != null) {
            LOG.warn("Dropped a malformed message from node {}: {}", Integer.toUnsignedString(senderNodeId), error);
        } else if (!members.contains(senderNodeId)) {
            LOG.debug("Dropped a message from node {}, which is not a member", Integer.toUnsignedString(senderNodeId));
        } else if (YkdMessages.kind(read) == YkdMessages.STATE) {
            stateReceived(senderNodeId, YkdMessages.read(read));
        } else {
            attemptReceived(senderNodeId);
        }
    }

    private void stateReceived(int senderNodeId, YkdState state) {
        if (step == Step.STATES) {
            states.put(senderNodeId, state);
            if (states.keySet().containsAll(members)) {
                evaluate(states.values());
            }
        }
    }

    private void evaluate(Collection<YkdState> all) {
        int last =
                all.stream().mapToInt(state -> state.lastPrimary().id()).max().orElseThrow();
        // After an even split, each half may have formed a primary component with the same id. The new members must
        // qualify as the successor of both.
        boolean mayForm = Stream.concat(
                        all.stream().map(YkdState::lastPrimary).filter(session -> session.id() == last),
                        all.stream()
                                .flatMap(state -> state.ambiguous().stream())
                                .filter(session -> session.id() > last))
                .allMatch(session -> session.mayBeFollowedBy(members));
        if (!mayForm) {
            step = Step.DECIDED;
            LOG.info(Priority.NOTICE, "This processor is not within the primary component.");
            return;
        }
        step = Step.ATTEMPTS;
        int next = all.stream().mapToInt(YkdState::sessionId).max().orElseThrow() + 1;
        List<Session> ambiguous = new ArrayList<>(own.ambiguous());
        ambiguous.removeIf(session -> session.id() <= last);
        if (ambiguous.size() == YkdMessages.MAX_ENTRIES) {
            ambiguous.remove(0); // drop the oldest session so that the list fits into a message
        }
        ambiguous.add(new Session(members, next));
        own = new YkdState(own.lastPrimary(), ambiguous, next);
        unsent.add(YkdMessages.attempt());
        send();
    }

    private void attemptReceived(int senderNodeId) {
        if (step == Step.ATTEMPTS && attempts.add(senderNodeId) && attempts.containsAll(members)) {
            step = Step.DECIDED;
            own = new YkdState(new Session(members, own.sessionId()), List.of(), own.sessionId());
            LOG.info(Priority.NOTICE, "This processor is within the primary component.");
            decision.decided(true, ring, List.copyOf(members));
        }
    }
}
