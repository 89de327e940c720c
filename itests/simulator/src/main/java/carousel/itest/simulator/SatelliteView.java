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
import org.jspecify.annotations.Nullable;

/**
 * What the member of a satellite is told, held against what its parent's is: from the first on each message and no other, in the same order (L-1); none
 * twice (L-2); and without a parent only what it has said itself (L-3).
 */
final class SatelliteView implements GroupListener {
    /** Who can say what the satellite ought to hear. */
    interface Context {
        /** The views of the node that is the satellite's parent now, in each of its incarnations; null while the satellite is alone. */
        @Nullable
        List<ParentView> parent();

        /** A property does not hold. Returns, since whoever calls listeners goes on whatever they throw. */
        void violated(String text);
    }

    private final int id;
    private final Context context;
    private final Set<Long> received = new HashSet<>();
    /** Own messages. */
    private final Set<Long> sent = new HashSet<>();

    /** Whether it was alone: the first message that the next parent tells is where it begins to follow. */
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
            for (int begin : isBeginning ? positionOf(view, number) : view.joins.getOrDefault(id, List.of())) {
                if (isAt(view, begin, number)) {
                    currentView = view;
                    return true;
                }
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

    /** The place of the next message that it ought to be told. */
    private int nextExpected(ParentView view, int from) {
        int position = from;
        while (position < view.messages.size() && !isDue(view.messages.get(position))) {
            position++;
        }
        return position;
    }

    /** Its own may come into the ring late, when it has heard them alone; or when it was killed and started again, and has never said them. */
    private boolean isDue(ParentView.Delivery message) {
        return !received.contains(message.number()) && (message.sender() != id || sent.contains(message.number()));
    }

    /** Where the satellite stands in what each incarnation of its parent was told, and where the message is. */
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

    /** It has sent a message. */
    void noteSent(long number) {
        sent.add(number);
    }

    /** Whether it has heard all that its parent has, and all that it has said. */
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
    }
}
