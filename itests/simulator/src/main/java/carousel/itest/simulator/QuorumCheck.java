package carousel.itest.simulator;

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

/**
 * The votes of all nodes, the file that they follow, and property V-1: of two rings, at most one may go on.
 *
 * <p>Their messages ride on those that the nodes send anyway. So they have a place in the order of the ring, and change nothing on the
 * wire: a seed does the same with votes and without.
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
        scheduleReload();
    }

    VotingMember started(int nodeId, SimulatedLoop loop) {
        return new VotingMember(nodeId, loop, counters.get(), file.current());
    }

    /** What lets a member take part in its ring. */
    HostedServices hostedServices(VotingMember member, NodeLog log) {
        return new HostedVotes(this, member, log);
    }

    /** A node sends a message: what its votes have to say rides on it. */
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

    private void scheduleReload() {
        simulation.afterMillis(1L + random.nextInt(MAX_RELOAD_GAP_MILLIS), () -> {
            reload();
            scheduleReload();
        });
    }

    /** One node that does not count by the file yet tells its ring to read it. When all do, the file changes. */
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
     * V-1. It holds while all who run count by one file. A ring counts while all its members are in it and have heard the same: who has
     * not noticed yet that the others are gone goes on for a moment, as with Corosync.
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

    /** Whether the ring of its first member is whole, and somebody in it is quorate. */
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
