package carousel.service.maglev.internal.floating;

import carousel.api.cpg.GroupMember;
import carousel.itest.doubles.ManualLoop;
import carousel.service.maglev.internal.agreement.BalancerMessages;
import carousel.service.maglev.internal.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.config.FloatingSettings;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Electors on a ring that can be partitioned. The test decides when each message is delivered. */
final class ElectionNetwork {
    final ManualLoop loop = new ManualLoop();
    final Map<Integer, Node> nodes = new TreeMap<>();

    /** Members that never send, like those of release 0.2.0. */
    final List<GroupMember> silent = new ArrayList<>();

    private final int quorum;
    private List<FloatingSettings> settings;
    private Set<Integer> separated = Set.of();
    private int processes;

    final class Node {
        final GroupMember member;
        final Elector elector;
        final Deque<ByteBuffer> outbox = new ArrayDeque<>();
        final Map<String, Fitness> fitness = new HashMap<>();
        Assignment assignment = Assignment.NONE;
        List<GroupMember> members = List.of();
        boolean isQuorate;

        Node(int id) {
            member = new GroupMember(id, ++processes);
            elector = new Elector(
                    id, loop, () -> isQuorate, bid -> outbox.add(BalancerMessages.encode(bid)), this::assigned);
            elector.configure(settings);
        }

        private void assigned(Assignment next) {
            if (!assignment.owned().containsAll(next.owned()) && members.size() < quorum) {
                throw new AssertionError("node " + member + " takes " + next.owned() + " without quorum");
            }
            assignment = next;
        }

        void setFitness(String name, Fitness now) {
            fitness.put(name, now);
            report();
        }

        private void report() {
            Presence presence = new Presence(Set.of((long) member.nodeId()), Map.of());
            elector.abilityChanged(new Ability(Map.copyOf(fitness), presence));
        }

        void setFit() {
            settings.forEach(floating -> fitness.put(floating.name(), new Fitness(1, 1, false)));
            report();
        }
    }

    ElectionNetwork(int quorum, List<FloatingSettings> settings) {
        this.quorum = quorum;
        this.settings = settings;
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    void configure(List<FloatingSettings> now) {
        settings = now;
        nodes.values().forEach(node -> node.elector.configure(now));
    }

    /** Starts a node whose first checks are still running. */
    Node start(int id) {
        nodes.put(id, new Node(id));
        changeMembership();
        return node(id);
    }

    void kill(int id) {
        node(id).elector.stop();
        nodes.remove(id);
        changeMembership();
    }

    /** Separates these nodes from the others. */
    void partition(Set<Integer> ids) {
        separated = ids;
        changeMembership();
    }

    private List<Node> peers(Node node) {
        return nodes.values().stream()
                .filter(other -> separated.contains(other.member.nodeId()) == separated.contains(node.member.nodeId()))
                .toList();
    }

    /** As in a real ring, a node learns of the new members before it learns whether they have quorum. */
    private void changeMembership() {
        for (Node node : nodes.values()) {
            List<GroupMember> now = new ArrayList<>(silent);
            peers(node).forEach(peer -> now.add(peer.member));
            if (!now.equals(node.members)) {
                node.members = now;
                node.elector.membershipChanged(now, !silent.isEmpty());
                node.elector.refresh();
                node.isQuorate = now.size() >= quorum;
                node.elector.refresh();
            }
        }
    }

    /** Delivers a node's oldest message, if any, to its partition. */
    void deliverFrom(Node sender) {
        ByteBuffer message = sender.outbox.poll();
        if (message != null) {
            OwnerCandidacy candidacy = (OwnerCandidacy) BalancerMessages.decode(message).orElseThrow();
            peers(sender).forEach(peer -> peer.elector.delivered(sender.member, candidacy));
        }
    }

    /** Delivers messages until there are no more. */
    void settle() {
        for (int round = 0; nodes.values().stream().anyMatch(node -> !node.outbox.isEmpty()); round++) {
            if (round == 1000) {
                throw new AssertionError("the electors do not stop sending");
            }
            nodes.values().forEach(this::deliverFrom);
        }
    }

    void pass(long millis) {
        settle();
        loop.advanceMillis(millis);
        settle();
    }

    /** Returns the ids of the nodes that serve a set of addresses. */
    List<Integer> owners(String name) {
        return nodes.values().stream()
                .filter(node -> node.assignment.owned().contains(name))
                .map(node -> node.member.nodeId())
                .toList();
    }
}
