package carousel.service.maglev.internal.floating;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.maglev.internal.common.agreement.BalancerMessages;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.ElectionMessage;
import carousel.service.maglev.internal.common.agreement.LinkReport;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The electors of up to five nodes in a simulated group. */
final class TestElectors {
    private static final String GROUP = InternalGroup.LOAD_BALANCER.groupName();

    final SimulatedGroup group;
    final ManualLoop loop = new ManualLoop();
    final Map<Integer, Node> nodes = new TreeMap<>();

    private final int quorum;
    private List<FloatingSettings> settings;

    final class Node implements InternalGroupListener {
        final int id;
        final Elector elector;
        final CpgSession session;
        final Map<String, Fitness> fitness = new HashMap<>();
        Assignment assignment = Assignment.NONE;
        int memberCount;
        int sentCount;
        boolean isQuorate;
        LinkReport links = LinkReport.NONE;
        Map<InetAddress, String> obstacles = Map.of();

        Node(int id) {
            this.id = id;
            session = group.cpg(id).join(JoinRequest.of(GROUP), this);
            elector = new Elector(id, loop, () -> isQuorate, this::send, new TestHost(this::assigned));
            elector.configure(settings);
        }

        void send(ElectionMessage message) {
            sentCount++;
            var _ = session.multicast(BalancerMessages.encode(message));
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            var decoded = (ElectionMessage) BalancerMessages.decode(message).orElseThrow();
            elector.delivered(sender, decoded);
        }

        /** As in a real ring, a node learns of the new members before it learns whether they have quorum. */
        @Override
        public void groupChanged(InternalGroupChange change) {
            memberCount = change.participants().members().size();
            elector.membershipChanged(change.participants().members());
            elector.refresh();
            isQuorate = memberCount >= quorum;
            elector.refresh();
        }

        private void assigned(Assignment next) {
            boolean needsQuorum = settings.stream().anyMatch(FloatingSettings::needsQuorum);
            if (needsQuorum && !assignment.owned().containsAll(next.owned()) && memberCount < quorum) {
                throw new AssertionError("node " + id + " takes " + next.owned() + " without quorum");
            }
            assignment = next;
        }

        void setFitness(String name, Fitness now) {
            fitness.put(name, now);
            report();
        }

        void report() {
            Presence presence = new Presence(Set.of((long) id), Map.of());
            elector.abilityChanged(new Ability(Map.copyOf(fitness), presence, links, obstacles));
        }

        /** Returns the status of the first section. */
        FloatingStatus status() {
            return elector.statuses().get(0);
        }

        boolean isUsable() {
            return status().offer().orElseThrow().isUsable();
        }

        void setFit() {
            settings.forEach(floating -> fitness.put(floating.name(), new Fitness(1, 1, false)));
            report();
        }
    }

    TestElectors(long seed, int quorum, List<FloatingSettings> settings) {
        group = new SimulatedGroup(seed, 5);
        this.quorum = quorum;
        this.settings = settings;
    }

    /** Parses a section from lines such as {@code preempt: yes}. The checks one and two exist. */
    static FloatingSettings parse(String name, String... lines) {
        SortedMap<String, String> keys = new TreeMap<>(Map.of("check.one.port", "1", "check.two.port", "2"));
        for (String line : lines) {
            String[] parts = line.split(": ", 2);
            keys.put("floating." + name + "." + parts[0], parts[1]);
        }
        try {
            return ConfigurationParser.parse(keys).floating().get(0);
        } catch (InvalidConfigurationException e) {
            throw new IllegalArgumentException(e.reason(), e);
        }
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
        return node(id);
    }

    /** Starts a member that never sends, like a balancer that cannot read the configuration. */
    void startSilent(int id) {
        group.cpg(id).join(JoinRequest.of(GROUP), (InternalGroupListener) (sender, message) -> {});
    }

    /** Cuts a node's power, so that the others may miss its last messages. */
    void kill(int id) {
        group.crash(id);
        group.restart(id);
        var _ = node(id).elector.stop();
        nodes.remove(id);
    }

    void settle() {
        group.settle();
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
                .map(node -> node.id)
                .toList();
    }
}
