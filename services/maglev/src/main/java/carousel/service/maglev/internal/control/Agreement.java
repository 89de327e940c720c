package carousel.service.maglev.internal.control;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.control.BalancerMessages.Change;
import carousel.service.maglev.internal.control.BalancerMessages.Health;
import carousel.service.maglev.internal.control.BalancerMessages.Message;
import carousel.service.maglev.internal.control.BalancerMessages.Settle;
import carousel.service.maglev.internal.control.BalancerMessages.State;
import carousel.service.maglev.internal.control.BalancerMessages.Steps;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all members of the group at the same state: every one applies the same messages and changes of membership in the same order. When members come,
 * each tells what it has, and the newest configuration wins. To be used on the loop.
 */
final class Agreement {
    /** Steps in which a backend that comes gets its whole share. */
    static final int STEPS = 10;

    /**
     * How far the epoch goes on when members come or go: further than messages can take it that reach one node alone while the ring breaks. So what the
     * others decide afterwards is newer than all that this one has.
     */
    private static final long EPOCHS_PER_VIEW = 1000;

    /**
     * Of a cluster that has changed something, then of one that had quorum, then of a node whose file is in order. Else of who has served longest: a node
     * that starts alone may have quorum, too, and its hash key would move all flows.
     */
    private static final Comparator<Map.Entry<GroupMember, State>> NEWEST = Comparator.comparingLong(
                    (Map.Entry<GroupMember, State> entry) -> entry.getValue().version())
            .thenComparing(entry -> !entry.getValue().keys().isEmpty())
            .thenComparingLong(entry -> entry.getValue().ageMillis())
            .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder()));

    /** Told of what was agreed on. */
    interface Listener {
        /** Something has changed. */
        void agreed(AgreedState now);

        /** A change was proposed and not made, since others came first: wishes are to be looked at again. */
        void proposalDiscarded();
    }

    private final LongSupplier nanoTime;
    private final Consumer<ByteBuffer> group;
    private final Listener listener;
    private AgreedState agreed;

    /** Since when these keys, or those they have come from, serve. */
    private long sinceNanos;

    /** What the keys say that were agreed on, or those before when this version does not know them. */
    private Configuration configuration;

    private boolean isConfigurationValid = true;

    /** The participants of the group. */
    private List<GroupMember> members = List.of();

    /** The members that {@link #view} is computed from. Balancers of release 0.2.0 include the observers. */
    private List<GroupMember> viewMembers = List.of();

    private final HealthVotes votes = new HealthVotes();

    private HealthResults localResults = HealthResults.NONE;

    /** Null but while members' states are awaited. */
    private @Nullable Map<GroupMember, State> states;

    /**
     * @param keys what this node would begin with if it were the first
     * @param nanoTime for the age of what is agreed on
     * @param group takes messages to all members, this one included
     * @throws InvalidConfigurationException when the keys do not go together
     */
    Agreement(SortedMap<String, String> keys, LongSupplier nanoTime, Consumer<ByteBuffer> group, Listener listener)
            throws InvalidConfigurationException {
        configuration = ConfigurationParser.parse(keys);
        agreed = new AgreedState(0, 0, keys, new TreeMap<>(), Set.of(), Set.of());
        this.nanoTime = nanoTime;
        this.group = group;
        this.listener = listener;
        sinceNanos = nanoTime.getAsLong();
    }

    AgreedState agreed() {
        return agreed;
    }

    Configuration configuration() {
        return configuration;
    }

    /** Whether the configuration is what the keys say. */
    boolean isConfigurationValid() {
        return isConfigurationValid;
    }

    /** Whether changes may be proposed: the members know what they have. */
    boolean isSettled() {
        return states == null && !members.isEmpty();
    }

    /** Whether this one speaks for all where one is enough. */
    boolean isLeader(int nodeId) {
        return votes.isFirst(nodeId);
    }

    /** Proposes other values for keys; empty ones take them away. None at all make the keys of a file those of the cluster. */
    void propose(SortedMap<String, Optional<String>> changes) {
        group.accept(BalancerMessages.encode(new Change(view(), changes)));
    }

    /** Tells the others what this node has found out. */
    void report(HealthResults results) {
        localResults = results;
        if (!members.isEmpty()) {
            group.accept(BalancerMessages.encode(new Health(results)));
        }
    }

    /** Proposes next steps of backends that have come. */
    void proposeSteps(SortedMap<String, Integer> steps) {
        group.accept(BalancerMessages.encode(new Steps(steps)));
    }

    /** Waits no longer for members that say nothing; false when all have. */
    boolean settle() {
        boolean isWaiting = states != null;
        if (isWaiting) {
            group.accept(BalancerMessages.encode(new Settle(view())));
        }
        return isWaiting;
    }

    /**
     * Applies a membership change.
     *
     * @param now the participants
     * @param commonView the participants, and the observers if some participant counts them
     */
    void membershipChanged(List<GroupMember> now, List<GroupMember> commonView, boolean memberJoined) {
        members = List.copyOf(now);
        viewMembers = List.copyOf(commonView);
        votes.retainOnly(now);
        if (memberJoined || states != null) {
            states = new HashMap<>();
            group.accept(BalancerMessages.encode(new State(
                    view(),
                    agreed.epoch(),
                    agreed.version(),
                    ageMillis(),
                    agreed.keys(),
                    agreed.steps(),
                    localResults)));
        } else {
            publish(agreed.withEpoch(agreed.epoch() + EPOCHS_PER_VIEW));
            recountVotes();
        }
    }

    /** Returns a state message without keys, backends and findings, which observers must not read. */
    ByteBuffer publicState() {
        return BalancerMessages.encode(new State(
                view(),
                agreed.epoch(),
                agreed.version(),
                ageMillis(),
                new TreeMap<>(),
                new TreeMap<>(),
                HealthResults.NONE));
    }

    private long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - sinceNanos);
    }

    /** Who leaves the group for good knows of no members. */
    void left() {
        members = List.of();
        viewMembers = List.of();
        states = null;
        votes.retainOnly(List.of());
    }

    /** The same number for the same members on every Java. */
    private int view() {
        int view = 1;
        for (GroupMember member : viewMembers) {
            view = 31 * (31 * view + member.nodeId()) + member.processId();
        }
        return view;
    }

    /** A message of a member; others' bytes are passed over. */
    void delivered(GroupMember sender, ByteBuffer bytes) {
        Optional<Message> message = BalancerMessages.decode(bytes);
        if (message.isEmpty() || !members.contains(sender)) {
            return;
        }
        Map<GroupMember, State> awaited = states;
        if (awaited == null) {
            apply(sender, message.get());
        } else if (message.get() instanceof State state && state.view() == view()) {
            awaited.put(sender, state);
            if (awaited.size() == viewMembers.size()) {
                settle(awaited);
            } else if (awaited.size() == members.size()) {
                // Old balancers would wait for the observers. This message ends the exchange for all at the same point.
                group.accept(BalancerMessages.encode(new Settle(view())));
            }
        } else if (message.get() instanceof Health health) {
            awaited.computeIfPresent(sender, (member, state) -> with(state, health.results()));
        } else if (message.get() instanceof Settle settle && settle.view() == view() && !awaited.isEmpty()) {
            settle(awaited);
        }
        // changes and steps were for other members: whoever wants them proposes them again
    }

    private static State with(State state, HealthResults results) {
        return new State(
                state.view(), state.epoch(), state.version(), state.ageMillis(), state.keys(), state.steps(), results);
    }

    private void settle(Map<GroupMember, State> all) {
        states = null;
        State newest = all.entrySet().stream().max(NEWEST).orElseThrow().getValue();
        sinceNanos = nanoTime.getAsLong() - TimeUnit.MILLISECONDS.toNanos(newest.ageMillis());
        long epoch = all.values().stream().mapToLong(State::epoch).max().orElseThrow();
        votes.retainOnly(List.of());
        all.forEach((member, state) -> votes.put(member, state.results()));
        try {
            configuration = ConfigurationParser.parse(newest.keys());
            isConfigurationValid = true;
        } catch (InvalidConfigurationException e) {
            isConfigurationValid = false; // the listener finds the same keys in its map, and says what is wrong
        }
        publish(new AgreedState(
                epoch + EPOCHS_PER_VIEW, newest.version(), newest.keys(), newest.steps(), votes.dead(), votes.nodes()));
    }

    private void apply(GroupMember sender, Message message) {
        if (message instanceof Change change) {
            apply(change);
        } else if (message instanceof Health health && votes.has(sender)) {
            votes.put(sender, health.results());
            recountVotes();
        } else if (message instanceof State late && late.view() == view() && !votes.has(sender)) {
            votes.put(sender, late.results());
            recountVotes();
        } else if (message instanceof Steps next) {
            apply(next);
        }
    }

    /** Passes over what was proposed twice, or of a backend that has gone meanwhile. */
    private void apply(Steps next) {
        SortedMap<String, Integer> steps = new TreeMap<>(agreed.steps());
        next.steps().forEach((backend, step) -> steps.replace(backend, step - 1, step));
        steps.values().removeIf(step -> step == STEPS);
        if (!steps.equals(agreed.steps())) {
            publish(agreed.withSteps(steps));
        }
    }

    /** Leaves alone what was proposed to other members: quorum may have gone with them. */
    private void apply(Change change) {
        if (change.view() != view()) {
            listener.proposalDiscarded();
            return;
        }
        SortedMap<String, String> keys = new TreeMap<>(agreed.keys());
        change.keys().forEach((key, value) -> {
            if (value.isPresent()) {
                keys.put(key, value.get());
            } else {
                keys.remove(key);
            }
        });
        boolean isSame = keys.equals(agreed.keys());
        if (isSame && agreed.version() > 0) {
            return;
        }
        try {
            Configuration after = ConfigurationParser.parse(keys);
            Set<String> dead = agreed.dead();
            SortedMap<String, Integer> steps = SlowStart.next(agreed.steps(), configuration, dead, after, dead);
            configuration = after;
            isConfigurationValid = true;
            publish((isSame ? agreed.adopted() : agreed.withKeys(keys)).withStepsInSameEpoch(steps));
        } catch (InvalidConfigurationException e) {
            listener.proposalDiscarded();
        }
    }

    /** Who is dead may have changed. */
    private void recountVotes() {
        Set<String> dead = votes.dead();
        Set<Integer> nodes = votes.nodes();
        if (!dead.equals(agreed.dead()) || !nodes.equals(agreed.nodes())) {
            SortedMap<String, Integer> steps =
                    SlowStart.next(agreed.steps(), configuration, agreed.dead(), configuration, dead);
            publish(agreed.withMembers(dead, nodes).withStepsInSameEpoch(steps));
        }
    }

    private void publish(AgreedState next) {
        agreed = next;
        listener.agreed(next);
    }
}
