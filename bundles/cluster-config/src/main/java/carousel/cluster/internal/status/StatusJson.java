package carousel.cluster.internal.status;

import carousel.api.diagnosis.Problem;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.SingletonStatus;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.protocol.ConfiguredVotes;
import carousel.text.Json.JsonObject;
import carousel.text.health.ProblemFormat;
import java.util.List;
import java.util.Locale;

/** Formats the status as JSON. */
final class StatusJson {
    private final Overview overview;

    private StatusJson(Overview overview) {
        this.overview = overview;
    }

    static JsonObject of(Overview overview) {
        return new StatusJson(overview).all();
    }

    private JsonObject all() {
        ClusterStatus managed = overview.managed();
        Overview.Votes quorum = overview.quorum();
        JsonObject json = new JsonObject()
                .with("managed", managed != null)
                .with("cluster", overview.clusterName())
                .withNode("local_id", overview.localId())
                .with("quorate", quorum != null && quorum.isQuorate());
        if (managed != null) {
            ConfiguredVotes votes = managed.votes();
            json.with("config_version", managed.replies().revision().text().version())
                    .with("settled", managed.isSettled())
                    .with("votes", votes(votes.expected(), votes.needed(), votes.present()))
                    .with("valid_tokens", managed.validTokens());
        } else if (quorum != null) {
            json.with("votes", votes(quorum.expected(), quorum.needed(), quorum.present()));
        }
        if (!overview.satellites().isEmpty()) {
            json.with(
                    "satellites",
                    new JsonObject()
                            .with("configured", overview.satellites().size())
                            .with("connected", overview.connectedSatellites()));
        }
        BalancerStatus balancer = overview.balancer();
        List<Problem> problems = overview.problems();
        return json.with("nodes", overview.nodes().stream().map(this::node).toList())
                .with(
                        "applications",
                        overview.applications().stream().map(this::application).toList())
                .with(
                        "floating",
                        balancer.floating().stream().map(this::floating).toList())
                .with(
                        "backends",
                        balancer.backends().stream().map(StatusJson::backend).toList())
                .with("maintenance", maintenance(overview.maintenance()))
                .with(
                        "problems",
                        problems.stream()
                                .filter(Problem::isFault)
                                .map(problem -> (problem.message() + " " + problem.advice()).strip())
                                .toList())
                .with("problem_details", ProblemFormat.json(problems));
    }

    private static JsonObject votes(long expected, long needed, long present) {
        return new JsonObject()
                .with("expected", expected)
                .with("needed", needed)
                .with("present", present);
    }

    private JsonObject node(Overview.NodeRow node) {
        JsonObject json = new JsonObject()
                .withNode("id", node.id())
                .with("name", node.name())
                .with("addresses", node.addresses())
                .with("votes", node.votes())
                .with("in_ring", node.isInRing());
        ClusterStatus managed = overview.managed();
        if (managed != null) {
            json.with("state", managed.state(node.id()));
            managed.version(node.id()).ifPresent(version -> json.with("config_version", version));
        }
        return json.with("witness", node.isWitness())
                .with("ok_to_stop", overview.impactOf(node.id()).isSafe())
                .with("standby", overview.maintenance().isStandby(node.id()))
                .with(
                        "links",
                        overview.linksTo(node.id()).stream()
                                .map(link -> new JsonObject()
                                        .with("link", link.linkNumber())
                                        .with("state", Overview.stateOf(link)))
                                .toList());
    }

    private JsonObject application(ApplicationStatus application) {
        SingletonStatus singleton = application.singleton();
        JsonObject json = new JsonObject()
                .with("name", application.name())
                .with("local_state", application.displayedState().name().toLowerCase(Locale.ROOT))
                .with("singleton", singleton != null);
        return singleton == null
                ? json
                : withOwner(json, singleton.ownerNodeId())
                        .with("phase", singleton.phase().label())
                        .with(
                                "disks",
                                application.disks().stream()
                                        .map(StatusJson::disk)
                                        .toList());
    }

    private static JsonObject disk(DiskStatus disk) {
        return new JsonObject()
                .with("device", disk.device())
                .with("protection", disk.protection().label())
                .with("detail", disk.detail());
    }

    private JsonObject floating(BalancerStatus.Floating floating) {
        return withOwner(
                new JsonObject().with("name", floating.name()).with("addresses", floating.addresses()),
                floating.ownerNodeId());
    }

    private JsonObject withOwner(JsonObject json, int ownerId) {
        return json.withNode("owner", ownerId)
                .with("owner_name", ownerId == 0 ? "" : overview.names().name(ownerId));
    }

    private static JsonObject backend(BalancerStatus.PoolMember backend) {
        return new JsonObject()
                .with("pool", backend.pool())
                .with("name", backend.name())
                .with("address", backend.address())
                .with("state", backend.state())
                .with("configured_state", backend.configuredState());
    }

    private JsonObject maintenance(MaintenanceState state) {
        JsonObject preferred = new JsonObject();
        state.preferredNodeIds()
                .forEach((name, id) -> preferred.with(name, overview.names().name(id)));
        return new JsonObject()
                .with(
                        "standby",
                        state.standbyNodeIds().stream()
                                .map(overview.names()::name)
                                .toList())
                .with("disabled", List.copyOf(state.disabled()))
                .with("frozen", List.copyOf(state.frozen()))
                .with("preferred", preferred);
    }
}
