package carousel.cluster.internal.status;

import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.SingletonStatus;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.protocol.ConfiguredVotes;
import carousel.text.health.ProblemJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The output of {@code cluster status --json}. A component that is null is left out. */
record StatusJson(
        boolean isManaged,
        String cluster,
        long localId,
        boolean isQuorate,
        @Nullable Long configVersion,
        @Nullable Boolean isSettled,
        @Nullable Votes votes,
        @Nullable Integer validTokens,
        @Nullable Satellites satellites,
        List<Node> nodes,
        List<Application> applications,
        List<Floating> floating,
        List<PoolMember> backends,
        Modes maintenance,
        List<String> problems,
        List<ProblemJson> problemDetails) {

    record Votes(long expected, long needed, long present) {}

    record Satellites(int configured, long connected) {}

    record Node(
            long id,
            String name,
            List<String> addresses,
            long votes,
            boolean isInRing,
            @Nullable String state,
            @Nullable Long configVersion,
            boolean isWitness,
            boolean isOkToStop,
            boolean isStandby,
            List<Link> links) {}

    record Link(int link, String state) {}

    record Application(
            String name,
            ApplicationStatus.State localState,
            boolean isSingleton,
            @Nullable Long owner,
            @Nullable String ownerName,
            @Nullable String phase,
            @Nullable List<DiskStatus> disks) {}

    record Floating(String name, List<String> addresses, long owner, String ownerName) {}

    record PoolMember(
            String pool, String name, String address, Backend.State state, BalancerStatus.AdminState configuredState) {}

    record Modes(List<String> standby, Set<String> disabled, Set<String> frozen, Map<String, String> preferred) {}

    static StatusJson of(Overview overview) {
        ClusterStatus managed = overview.managed();
        Overview.Votes quorum = overview.quorum();
        NodeSnapshot.Services services = overview.services();
        NodeNames names = overview.names();
        List<Problem> problems = overview.problems();
        return new StatusJson(
                managed != null,
                overview.clusterName(),
                Integer.toUnsignedLong(overview.localId()),
                quorum != null && quorum.isQuorate(),
                managed == null ? null : managed.replies().revision().text().version(),
                managed == null ? null : managed.isSettled(),
                votes(managed, quorum),
                managed == null ? null : managed.validTokens(),
                overview.satellites().isEmpty()
                        ? null
                        : new Satellites(overview.satellites().size(), overview.connectedSatellites()),
                overview.nodes().stream().map(node -> node(node, overview)).toList(),
                services.applications().stream()
                        .map(application -> application(application, names))
                        .toList(),
                services.balancer().floating().stream()
                        .map(one -> new Floating(
                                one.name(),
                                one.addresses(),
                                Integer.toUnsignedLong(one.ownerNodeId()),
                                ownerName(one.ownerNodeId(), names)))
                        .toList(),
                services.balancer().backends().stream()
                        .map(one -> new PoolMember(
                                one.pool(), one.name(), one.address(), one.state(), one.configuredState()))
                        .toList(),
                modes(services.maintenance(), names),
                problems.stream()
                        .filter(Problem::isFault)
                        .map(problem -> (problem.message() + " " + problem.advice()).strip())
                        .toList(),
                ProblemJson.of(problems));
    }

    private static @Nullable Votes votes(@Nullable ClusterStatus managed, Overview.@Nullable Votes quorum) {
        if (managed != null) {
            ConfiguredVotes votes = managed.votes();
            return new Votes(votes.expected(), votes.needed(), votes.present());
        }
        return quorum == null ? null : new Votes(quorum.expected(), quorum.needed(), quorum.present());
    }

    private static Node node(Overview.NodeRow node, Overview overview) {
        ClusterStatus managed = overview.managed();
        return new Node(
                Integer.toUnsignedLong(node.id()),
                node.name(),
                node.addresses(),
                node.votes(),
                node.isInRing(),
                managed == null ? null : managed.state(node.id()),
                managed == null ? null : managed.version(node.id()).orElse(null),
                node.isWitness(),
                overview.impactOf(node.id()).isSafe(),
                overview.services().maintenance().isStandby(node.id()),
                overview.linksTo(node.id()).stream()
                        .map(link -> new Link(link.linkNumber(), Overview.stateOf(link)))
                        .toList());
    }

    private static Application application(ApplicationStatus application, NodeNames names) {
        SingletonStatus singleton = application.singleton();
        if (singleton == null) {
            return new Application(application.name(), application.displayedState(), false, null, null, null, null);
        }
        return new Application(
                application.name(),
                application.displayedState(),
                true,
                Integer.toUnsignedLong(singleton.ownerNodeId()),
                ownerName(singleton.ownerNodeId(), names),
                singleton.phase().label(),
                application.disks());
    }

    private static String ownerName(int ownerId, NodeNames names) {
        return ownerId == 0 ? "" : names.name(ownerId);
    }

    private static Modes modes(MaintenanceState state, NodeNames names) {
        Map<String, String> preferred = new LinkedHashMap<>();
        state.preferredNodeIds().forEach((name, id) -> preferred.put(name, names.name(id)));
        return new Modes(
                state.standbyNodeIds().stream().map(names::name).toList(), state.disabled(), state.frozen(), preferred);
    }
}
