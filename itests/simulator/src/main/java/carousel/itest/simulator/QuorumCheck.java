package carousel.itest.simulator;

import carousel.api.internal.totem.Totem;
import carousel.api.totem.RingId;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Stream;
import carousel.itest.simulator.check.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the quorum service on all nodes, and checks property V-1: at most one of two concurrent rings is quorate.
 *
 * <p>The service's messages are attached to messages that the nodes send anyway. They follow the ring's total order
 * without changing the datagrams. Runs with the link layer have a stricter check too, in {@code QuorumChecker}.
 */
final class QuorumCheck {
    private static final int MAX_RELOAD_GAP_MILLIS = 2000;

    /** The votes of one incarnation of a node. */
    private record HostedVotes(QuorumCheck votes, VotingMember member, NodeLog log) implements HostedServices {
        @Override
        public void ringFormed(List<Integer> transitional, List<Integer> members, RingId ring) {
            member.ringFormed(transitional, members, ring);
        }

        @Override
        public void sent(Stream stream, int number) {
            if (stream == Stream.SYNCHRONISATION) {
                member.process();
            }
            votes.sent(member, stream, log, number);
        }

        @Override
        public void delivered(Stream stream, int sender, int incarnation, int number) {
            votes.delivered(member, log, stream, sender, incarnation, number);
        }

        @Override
        public void activate() {
            member.activate();
        }

        @Override
        public void synchronised() {
            member.synchronised();
            votes.check();
        }
    }

    private final Simulation simulation;
    private final Supplier<VoteCounter> counters;
    private final VoteFile file;
    private final Random random;
    private final Map<CarrierMessage, List<Consumer<VotingMember>>> effects = new HashMap<>();

    QuorumCheck(Simulation simulation, Supplier<VoteCounter> counters, VoteFile file, Random random) {
        this.simulation = simulation;
        this.counters = counters;
        this.file = file;
        this.random = random;
    }

    VotingMember started(int nodeId, SimulatedLoop loop, @Nullable Totem ring) {
        return new VotingMember(nodeId, loop, counters.get(), file.current(), ring);
    }

    /** Returns the adapter that passes a node's ring events to its quorum service. */
    HostedServices hostedServices(VotingMember member, NodeLog log) {
        return new HostedVotes(this, member, log);
    }

    /** Attaches the quorum service's pending messages to a message that the node sends. */
    private void sent(VotingMember member, Stream stream, NodeLog log, int number) {
        List<Consumer<VotingMember>> unsent = member.takeUnsent();
        if (!unsent.isEmpty()) {
            effects.put(new CarrierMessage(stream, log.node, log.incarnation, number), unsent);
            if (stream == Stream.APPLICATION) {
                member.inFlight++;
            }
        }
    }

    /** A message is delivered to a node. */
    private void delivered(VotingMember member, NodeLog log, Stream stream, int sender, int incarnation, int number) {
        List<Consumer<VotingMember>> messageEffects =
                effects.get(new CarrierMessage(stream, sender, incarnation, number));
        if (messageEffects != null) {
            messageEffects.forEach(effect -> effect.accept(member));
            if (stream == Stream.APPLICATION) {
                member.received++;
                member.inFlight -= sender == log.node && incarnation == log.incarnation ? 1 : 0;
            }
            check();
        }
    }

    /** Begins to change the file and to reload it at random times. */
    void scheduleReload() {
        simulation.afterMillis(1L + random.nextInt(MAX_RELOAD_GAP_MILLIS), () -> {
            reload();
            scheduleReload();
        });
    }

    /**
     * Makes one node with an outdated configuration request a reload. If all nodes are up to date, changes the file.
     */
    private void reload() {
        List<VotingMember> outdated = members().stream()
                .filter(member -> !member.uses(file.current()))
                .toList();
        if (outdated.isEmpty()) {
            file.change();
            simulation.note(0, "write " + file.current());
        } else {
            outdated.get(random.nextInt(outdated.size())).applyOnAll(member -> member.reread(file.current()));
        }
    }

    private List<VotingMember> members() {
        return simulation.nodes().stream()
                .flatMap(node -> node.votes().stream())
                .toList();
    }

    /**
     * Checks V-1, which holds only while all running nodes use the same configuration. A ring is checked only while all
     * its members are in it and have delivered the same messages. As in Corosync, a node stays quorate until it detects
     * that the others have left.
     */
    private void check() {
        if (!simulation.checker.areContentsIntact()
                || !members().stream().allMatch(member -> member.uses(file.current()))) {
            return;
        }
        List<SimulatedNode> quorate = simulation.nodes().stream()
                .filter(node -> node.isSynchronised() && node.members().get(0) == node.id())
                .filter(this::isQuorateRing)
                .toList();
        if (quorate.size() > 1) {
            throw new Violation(simulation.describe("V-1: rings "
                    + quorate.get(0).ring() + " of "
                    + quorate.get(0).members() + " and " + quorate.get(1).ring() + " of "
                    + quorate.get(1).members() + " are both quorate, with " + file.current()));
        }
    }

    /** Returns whether this node's ring still has all its members, and at least one of them is quorate. */
    private boolean isQuorateRing(SimulatedNode first) {
        List<SimulatedNode> nodes =
                first.members().stream().map(simulation::node).toList();
        if (!nodes.stream()
                .allMatch(node -> node.isSynchronised() && node.ring().equals(first.ring()))) {
            return false;
        }
        List<VotingMember> members =
                nodes.stream().flatMap(node -> node.votes().stream()).toList();
        return members.stream().allMatch(VotingMember::isIdle)
                && members.stream()
                                .mapToInt(member -> member.received)
                                .distinct()
                                .count()
                        == 1
                && nodes.stream().anyMatch(SimulatedNode::isQuorate);
    }
}
