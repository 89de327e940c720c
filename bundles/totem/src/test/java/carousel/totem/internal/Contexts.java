package carousel.totem.internal;

import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.loop.EventLoop;
import carousel.api.totem.TotemSettings;
import carousel.api.totem.Votes;

/** Gives the tests of other packages a context without a ring member. */
public final class Contexts {
    private Contexts() {}

    /** Returns the running context of node 1, with a token timeout of 3650 ms. */
    public static RingContext create(EventLoop loop, TotemNetwork network, TotemListener listener, RingStore store) {
        RingContext context =
                new RingContext(TotemSettings.defaults(1, 3650), loop, network, store, listener, SequenceStart.ZERO);
        context.running = true;
        return context;
    }

    public static void setVotes(RingContext context, Votes votes) {
        context.votes.report(votes);
    }
}
