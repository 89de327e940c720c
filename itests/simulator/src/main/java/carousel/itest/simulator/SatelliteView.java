package carousel.itest.simulator;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the events of a group member on a satellite against those on its parent. From its first message on, the
 * satellite must receive the same messages in the same order (L-1), and none twice (L-2). Without a parent, it must
 * receive only its own messages (L-3). While nothing fails, no satellite leaves or joins (L-6).
 */
final class SatelliteView implements GroupListener {
    /** Supplies the events that the satellite should receive. */
    interface Context {
        /** The views of the node that is the satellite's parent now, in each of its incarnations; null while the satellite is alone. */
        @Nullable
        List<ParentView> parent();

        /** Returns whether all satellites have joined, and only planned actions have happened since. */
        boolean isUndisturbed();

        /** Reports a violated property. It does not throw, because the caller of a listener ignores exceptions. */
        void violated(String text);
    }

    private final int id;
    private final Context context;
    private final Set<Long> received = new HashSet<>();
    /** The numbers of the messages that this satellite has sent. */
    private final Set<Long> sent = new HashSet<>();

    /** Whether the satellite had no parent, so that the next parent's first message sets the starting position. */
    private boolean isBeginning = true;

    private @Nullable ParentView currentView;
    private int next;

    NavigableSet<Integer> nodes = new TreeSet<>();

    SatelliteView(int id, Context context) {
        this.id = id;
        this.context = context;
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        long number = message.duplicate().getLong();
        if (received.contains(number)) {
            context.violated("L-2: satellite " + id + " received message " + number + " of " + sender + " twice");
        }
        List<ParentView> parent = context.parent();
        if (parent == null && sender.nodeId() != id) {
            context.violated(
                    "L-3: satellite " + id + " has no parent but received message " + number + " of " + sender);
        }
        if (parent != null && !isNext(parent, number)) {
            context.violated("L-1: satellite " + id + " received message " + number + " of " + sender + " out of order"
                    + describePositions(parent, number));
        }
        received.add(number);
    }

    private boolean isNext(List<ParentView> parent, long number) {
        ParentView last = currentView;
        if (last != null && parent.contains(last) && isAt(last, next, number)) {
            return true;
        }
        for (ParentView view : parent) {
            if (last != null && !isBeginning && !parent.contains(last) && continues(last, view, number)) {
                currentView = view;
                return true;
            }
            for (int begin : isBeginning ? positionOf(view, number) : view.joins.getOrDefault(id, List.of())) {
                if (isAt(view, begin, number)) {
                    currentView = view;
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether a message continues the events of the previous parent, after a planned move. The mark of the move
     * is not among the events, but no message that both parents have received may be missing.
     */
    private boolean continues(ParentView previous, ParentView view, long number) {
        Set<ParentView.Delivery> later = Set.copyOf(previous.messages.subList(next, previous.messages.size()));
        for (int position : positionOf(view, number)) {
            if (view.messages.subList(0, position).stream().noneMatch(sent -> later.contains(sent) && isDue(sent))) {
                next = position + 1;
                return true;
            }
        }
        return false;
    }

    private static List<Integer> positionOf(ParentView view, long number) {
        int position =
                view.messages.stream().map(ParentView.Delivery::number).toList().indexOf(number);
        return position < 0 ? List.of() : List.of(position);
    }

    private boolean isAt(ParentView view, int from, long number) {
        int position = nextExpected(view, from);
        if (position == view.messages.size() || view.messages.get(position).number() != number) {
            return false;
        }
        next = position + 1;
        isBeginning = false;
        return true;
    }

    /** Returns the index of the next message that the satellite should receive. */
    private int nextExpected(ParentView view, int from) {
        int position = from;
        while (position < view.messages.size() && !isDue(view.messages.get(position))) {
            position++;
        }
        return position;
    }

    /**
     * Returns whether the satellite must receive a message. Its own messages can reach the ring late: after it has
     * delivered them without a parent, or after it has restarted. It does not receive those.
     */
    private boolean isDue(ParentView.Delivery message) {
        return !received.contains(message.number()) && (message.sender() != id || sent.contains(message.number()));
    }

    /** Describes the positions of the satellite and of a message in the events of each incarnation of the parent. */
    private String describePositions(List<ParentView> parent, long number) {
        StringBuilder text = new StringBuilder();
        for (ParentView view : parent) {
            text.append(
                            view.equals(currentView)
                                    ? "; next is " + nextExpected(view, next)
                                    : "; joined at " + view.joins.get(id))
                    .append(", the message is ")
                    .append(view.messages.stream()
                            .map(ParentView.Delivery::number)
                            .toList()
                            .indexOf(number))
                    .append(" of ")
                    .append(view.messages.size());
        }
        return text.toString();
    }

    /** Records that the satellite has sent a message. */
    void noteSent(long number) {
        sent.add(number);
    }

    /** Returns whether the satellite has received all of its parent's messages and all of its own. */
    boolean isUpToDate() {
        ParentView last = currentView;
        List<ParentView> parent = context.parent();
        return received.containsAll(sent)
                && last != null
                && parent != null
                && parent.contains(last)
                && nextExpected(last, next) == last.messages.size();
    }

    @Override
    public void ringChanged(RingId ring, List<Integer> members) {
        isBeginning |= members.equals(List.of(id));
    }

    @Override
    public void membershipChanged(GroupChange change) {
        nodes = ParentView.nodes(change);
        boolean concernsSatellite = Stream.concat(change.left().stream(), change.joined().stream())
                .anyMatch(changed -> changed.member().nodeId() >= SimulatedSatellites.FIRST_ID);
        if (concernsSatellite && context.isUndisturbed()) {
            context.violated("L-6: although nothing has failed, satellite " + id + " saw " + change);
        }
    }
}
