package carousel.service.maglev.internal.common.agreement;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Adoption;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Change;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.FileReport;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Health;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Message;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Settle;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.State;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Steps;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.ConfiguredProbes;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MapKeys;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the balancers' state. Every member applies the same messages and membership changes in the same order.
 * When members join, all members send their state and the newest configuration wins. Use only on the event loop.
 */
public final class StateAgreement {
    /** The number of slow start steps in which a new backend reaches its full share. */
    public static final int STEPS = 10;

    /**
     * How much a membership change increases the epoch (the state's change counter). While a ring breaks up, one node
     * may apply messages that the others miss. This value exceeds the number of such messages, so the others' next
     * epoch is higher than that node's.
     */
    private static final long EPOCHS_PER_VIEW = 1000;

    /**
     * While a ring breaks up, one node may complete a state exchange and apply a change, although the others have never
     * received its epoch. They then repeat the exchange, which must end at a higher epoch. Each state therefore has at
     * least this multiple of the ring's sequence.
     */
    private static final long EPOCHS_PER_RING = 1000 * EPOCHS_PER_VIEW;

    /** Keeps the epoch from overflowing, whatever ring a peer proposes. */
    private static final long MAX_RING_SEQUENCE = 1L << 32;

    /**
     * Orders the balancers' states by configuration version, then by whether they have valid keys, then by age. The
     * longer-running configuration wins, because adopting the hash key of a node that has just started alone would move
     * all flows to other backends.
     */
    private static final Comparator<Map.Entry<GroupMember, State>> NEWEST = Comparator.comparingLong(
                    (Map.Entry<GroupMember, State> entry) -> entry.getValue().version())
            .thenComparing(entry -> !entry.getValue().keys().isEmpty())
            .thenComparingLong(entry -> entry.getValue().ageMillis())
            .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder()));

    /** Receives the agreed state. */
    public interface Listener {
        /** Called after each change of the agreed state. */
        void agreed(AgreedState now);

        /** Called when a proposal was discarded because another change came first. It may be proposed again. */
        void proposalDiscarded();

        /**
         * Called for each change that this node had applied, and that a merge has undone.
         *
         * @param isLost false if the other side may have replaced the change on purpose
         */
        void changeUndone(String message, boolean isLost);

        /** Called for each report of a balancer, also during a state exchange. */
        void fileReported(GroupMember sender, FileReport report);

        /** Called before {@link #agreed} when a proposal has changed these keys. */
        void keysChanged(Set<String> names, SortedMap<String, String> keys);

        /** Called before {@link #agreed} when the keys have become those of a file, with its run-time changes. */
        void fileAdopted(SortedMap<String, String> file, SortedMap<String, String> keys);
    }

    private final int ownNodeId;
    private final LongSupplier nanoTime;
    private final Consumer<ByteBuffer> group;
    private final Listener listener;
    private AgreedState agreed;

    /** When the configuration first took effect. Changes to individual keys do not reset this time. */
    private long sinceNanos;

    /** The parsed agreed keys, or the last valid configuration if this release cannot parse them. */
    private MaglevSettings configuration;

    private boolean isConfigurationValid = true;

    /** The balancers in the process group. Observers, such as clients that joined the group, are excluded. */
    private List<GroupMember> members = List.of();

    private final HealthVotes votes = new HealthVotes();
    private final ChangeHistory history = new ChangeHistory();

    private HealthResults localResults = HealthResults.NONE;

    /** The last vote that this node has cast; see {@link HealthVotes#voteFor}. */
    private HealthResults localVote = HealthResults.NONE;

    /** The states received so far during a state exchange; otherwise null. */
    private @Nullable Map<GroupMember, State> states;

    /**
     * Whether this node's last state has not been delivered yet. No other is sent meanwhile. Otherwise one of them could
     * complete an exchange, and the other could arrive outdated in a later exchange of the same members.
     */
    private boolean isStateInFlight;

    /** The lowest sequence that the current ring can have. */
    private long ringSequence;

    /** The sequence of the node's newest ring, which this balancer also learns while it is outside the group. */
    private long nodeRingSequence;

    /**
     * Creates the state of a node that has not joined the group yet.
     *
     * @param keys the configuration to use if this node is the first member
     * @param nanoTime the clock for the age of the configuration
     * @param group multicasts a message to all members, including this one
     * @throws InvalidConfigurationException if the keys are invalid
     */
    public StateAgreement(
            int ownNodeId,
            SortedMap<String, String> keys,
            LongSupplier nanoTime,
            Consumer<ByteBuffer> group,
            Listener listener)
            throws InvalidConfigurationException {
        configuration = ConfigurationParser.parse(keys);
        agreed = new AgreedState(0, 0, keys, new TreeMap<>(), Set.of(), Set.of());
        this.ownNodeId = ownNodeId;
        this.nanoTime = nanoTime;
        this.group = group;
        this.listener = listener;
        sinceNanos = nanoTime.getAsLong();
    }

    public AgreedState agreed() {
        return agreed;
    }

    public MaglevSettings configuration() {
        return configuration;
    }

    /** Returns whether this release could parse the agreed keys. */
    public boolean isConfigurationValid() {
        return isConfigurationValid;
    }

    /** Returns whether a member of the group is a balancer, and not a client that only observes it. */
    public boolean isMember(GroupMember member) {
        return members.contains(member);
    }

    /** Returns whether the state exchange is complete, so that changes may be proposed. */
    public boolean isSettled() {
        return states == null && !members.isEmpty();
    }

    /**
     * Returns whether the node is the leader, which is the balancer with the lowest node id. The leader makes the
     * proposals that are needed only once, such as slow start steps.
     */
    public boolean isLeader(int nodeId) {
        return votes.isFirst(nodeId);
    }

    /**
     * Proposes configuration changes to the group. An empty value deletes its key. An empty map proposes to adopt the
     * current keys unchanged.
     */
    public void propose(SortedMap<String, Optional<String>> changes) {
        group.accept(BalancerMessages.encode(new Change(view(), changes)));
    }

    /** Proposes the changes that make the agreed keys those of a file. Any other change before it cancels them. */
    public void proposeAdoption(SortedMap<String, Optional<String>> changes, SortedMap<String, String> file) {
        group.accept(BalancerMessages.encode(new Adoption(new Change(view(), changes), agreed.version(), file)));
    }

    /** Sends this node's health check results to the group. */
    public void report(HealthResults results) {
        localResults = results;
        castVote();
    }

    private void castVote() {
        HealthResults vote = VoteWeight.hasRemarks(localResults)
                ? votes.voteFor(localResults, ConfiguredProbes.namesOfBackends(configuration))
                : localResults;
        if (!vote.equals(localVote)) {
            localVote = vote;
            if (!members.isEmpty()) {
                group.accept(BalancerMessages.encode(new Health(vote)));
            }
        }
    }

    /** Returns the addresses of the backends that each balancer has reported on its own host, by node id. */
    public Map<Integer, Set<String>> localBackends() {
        return votes.localBackends();
    }

    /** Proposes the next slow start steps. */
    public void proposeSteps(SortedMap<String, Integer> steps) {
        group.accept(BalancerMessages.encode(new Steps(steps)));
    }

    /**
     * Asks the group to end the state exchange without waiting for the missing states. Returns false if no exchange is
     * in progress.
     */
    public boolean settle() {
        isStateInFlight = false; // the group may have refused it
        boolean isWaiting = states != null;
        if (isWaiting) {
            group.accept(BalancerMessages.encode(new Settle(view())));
        }
        return isWaiting;
    }

    /** Records a new ring, which is reported after the membership change that it has caused. */
    public void ringChanged(long sequence) {
        ringSequence = bounded(sequence);
    }

    /**
     * Records a new ring of the node, in any order with the group's events. Without it, balancers that rejoin would
     * continue with the epochs of an old ring, and a merge would undo their later changes.
     */
    public void nodeEnteredRing(long sequence) {
        nodeRingSequence = bounded(sequence);
    }

    private static long bounded(long sequence) {
        return Math.min(Math.max(sequence, 0), MAX_RING_SEQUENCE);
    }

    /** Records that the next membership change belongs to a newer ring, because it lacks a failed node. */
    public void nodeFailed() {
        ringSequence++;
    }

    /**
     * Applies a membership change of the process group.
     *
     * @param now the balancers in the group
     */
    public void membershipChanged(List<GroupMember> now, boolean memberJoined) {
        members = List.copyOf(now);
        votes.retainOnly(now);
        if (memberJoined || states != null) {
            states = new HashMap<>();
            sendState();
        } else {
            publish(agreed.withEpoch(agreed.epoch() + EPOCHS_PER_VIEW));
            recountVotes();
            if (!members.stream().allMatch(votes::has)) {
                // A state that missed the last exchange names the previous members, so it would now be ignored.
                sendState();
            }
        }
    }

    private void sendState() {
        if (isStateInFlight) {
            return;
        }
        isStateInFlight = true;
        long epoch = Math.max(agreed.epoch(), Math.max(ringSequence, nodeRingSequence) * EPOCHS_PER_RING);
        group.accept(BalancerMessages.encode(
                new State(view(), epoch, agreed.version(), ageMillis(), agreed.keys(), agreed.steps(), localVote)));
    }

    /** Returns a state message for observing clients, without the configuration, backends and health results. */
    public ByteBuffer publicState() {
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

    /** Clears the membership after this node has left the group. */
    public void left() {
        members = List.of();
        states = null;
        isStateInFlight = false;
        votes.retainOnly(List.of());
    }

    /** Returns a hash of the members that is the same on every JVM. */
    private int view() {
        int view = 1;
        for (GroupMember member : members) {
            view = 31 * (31 * view + member.nodeId()) + member.processId();
        }
        return view;
    }

    /** Applies a group message. Ignores malformed messages and senders that are not balancers. */
    public void delivered(GroupMember sender, ByteBuffer bytes) {
        Optional<Message> message = BalancerMessages.decode(bytes);
        if (message.isEmpty() || !members.contains(sender)) {
            return;
        }
        Map<GroupMember, State> awaited = states;
        if (message.get() instanceof FileReport report) {
            listener.fileReported(sender, report);
        } else if (awaited == null) {
            apply(sender, message.get());
        } else if (message.get() instanceof State state && state.view() == view()) {
            awaited.put(sender, state);
            if (awaited.size() == members.size()) {
                settle(awaited);
            }
        } else if (message.get() instanceof Health health) {
            awaited.computeIfPresent(sender, (member, state) -> with(state, health.results()));
        } else if (message.get() instanceof Settle settle && settle.view() == view() && !awaited.isEmpty()) {
            settle(awaited);
        }
        // Ignore Change and Steps during a state exchange: they are outdated, and their senders will repeat them.
        if (sender.nodeId() == ownNodeId && message.get() instanceof State) {
            ownStateDelivered(sender);
        }
    }

    /** Sends the state again if it was meant for earlier members, and has therefore been ignored. */
    private void ownStateDelivered(GroupMember self) {
        isStateInFlight = false;
        if (states == null ? !votes.has(self) : !states.containsKey(self)) {
            sendState();
        }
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
        reportUndoneChanges(all, newest);
        votes.retainOnly(List.of());
        all.forEach((member, state) -> votes.put(member, state.results()));
        try {
            configuration = ConfigurationParser.parse(newest.keys());
            isConfigurationValid = true;
        } catch (InvalidConfigurationException e) {
            isConfigurationValid = false; // the listener parses the same keys and logs the error
        }
        publish(new AgreedState(
                epoch + EPOCHS_PER_VIEW, newest.version(), newest.keys(), newest.steps(), votes.dead(), votes.nodes()));
        castVote();
    }

    private void reportUndoneChanges(Map<GroupMember, State> all, State newest) {
        if (newest.version() < agreed.version()) {
            return; // The exchange has missed this node's state, so the node proposes its keys again.
        }
        Set<GroupMember> winners = all.entrySet().stream()
                .filter(entry -> entry.getValue().keys().equals(newest.keys()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        history.replaced(agreed.keys(), newest.keys(), winners)
                .forEach(change -> listener.changeUndone(change.message(), change.isLost()));
        // The node that made a change may leave before the next merge, so the nodes that adopt it remember it too.
        history.changed(MapKeys.difference(agreed.keys(), newest.keys()).keySet(), members);
        history.exchanged(members);
    }

    private void apply(GroupMember sender, Message message) {
        if (message instanceof Change change) {
            apply(change, null);
        } else if (message instanceof Adoption adoption) {
            if (adoption.version() == agreed.version()) {
                apply(adoption.change(), adoption.file());
            } else {
                listener.proposalDiscarded();
            }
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

    /** Applies proposed slow start steps. Ignores duplicates and backends that have been removed. */
    private void apply(Steps next) {
        SortedMap<String, Integer> steps = new TreeMap<>(agreed.steps());
        next.steps().forEach((backend, step) -> steps.replace(backend, step - 1, step));
        steps.values().removeIf(step -> step == STEPS);
        if (!steps.equals(agreed.steps())) {
            publish(agreed.withSteps(steps));
        }
    }

    /**
     * Applies a proposed configuration change. Discards it if the membership has changed since the proposal, because
     * quorum may have been lost in between.
     *
     * @param file the file that the change adopts, if any
     */
    private void apply(Change change, @Nullable SortedMap<String, String> file) {
        if (change.view() != view()) {
            listener.proposalDiscarded();
            return;
        }
        SortedMap<String, String> keys = MapKeys.changed(agreed.keys(), change.keys());
        boolean isSame = keys.equals(agreed.keys());
        if (isSame && agreed.version() > 0) {
            if (file != null) {
                listener.fileAdopted(file, keys);
            }
            return;
        }
        try {
            MaglevSettings after = ConfigurationParser.parse(keys);
            Set<String> dead = agreed.dead();
            SortedMap<String, Integer> steps = SlowStart.next(agreed.steps(), configuration, dead, after, dead);
            Set<String> names = MapKeys.difference(agreed.keys(), keys).keySet();
            history.changed(names, members);
            if (file == null) {
                listener.keysChanged(names, keys);
            } else {
                listener.fileAdopted(file, keys);
            }
            configuration = after;
            isConfigurationValid = true;
            publish((isSame ? agreed.adopted() : agreed.withKeys(keys)).withStepsInSameEpoch(steps));
        } catch (InvalidConfigurationException e) {
            listener.proposalDiscarded();
        }
    }

    /** Recounts the health votes and publishes the result if it has changed. */
    private void recountVotes() {
        Set<String> dead = votes.dead();
        Set<Integer> nodes = votes.nodes();
        if (!dead.equals(agreed.dead()) || !nodes.equals(agreed.nodes())) {
            SortedMap<String, Integer> steps =
                    SlowStart.next(agreed.steps(), configuration, agreed.dead(), configuration, dead);
            publish(agreed.withMembers(dead, nodes).withStepsInSameEpoch(steps));
        }
        castVote();
    }

    private void publish(AgreedState next) {
        agreed = next;
        listener.agreed(next);
    }
}
