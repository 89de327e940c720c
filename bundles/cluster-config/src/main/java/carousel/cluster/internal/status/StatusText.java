package carousel.cluster.internal.status;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.knet.LinkStatus;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.protocol.ConfiguredVotes;
import carousel.text.TextTable;
import carousel.text.health.ProblemFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the status as one screen. A part that the cluster does not use is omitted. */
final class StatusText {
    private static final int MAX_LISTED_BACKENDS = 4;

    private final Overview overview;
    private final NodeNames names;

    private StatusText(Overview overview) {
        this.overview = overview;
        names = overview.names();
    }

    static String of(Overview overview) {
        StatusText text = new StatusText(overview);
        return Stream.of(
                        text.header(),
                        text.nodes(),
                        text.applications(),
                        text.disks(),
                        text.floating(),
                        text.pools(),
                        text.remarks(),
                        ProblemFormat.text(overview.problems()))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("\n\n"));
    }

    private String header() {
        ClusterStatus managed = overview.managed();
        String version = managed == null
                ? ""
                : ", config_version " + managed.replies().revision().text().version();
        return "Cluster \"" + overview.clusterName() + "\"" + version + "\nQuorum: " + quorum() + "." + satellites();
    }

    private String satellites() {
        if (overview.satellites().isEmpty()) {
            return "";
        }
        String parents = overview.satellitesByParent().entrySet().stream()
                .map(parent -> parent.getValue() + " to " + names.name(parent.getKey()))
                .collect(Collectors.joining(", "));
        return "\nSatellites: " + overview.connectedSatellites() + " of "
                + overview.satellites().size() + " connected" + (parents.isEmpty() ? "." : "; " + parents + ".");
    }

    /** Describes the configured votes, which also tell how many nodes can fail, unless those in effect differ. */
    private String quorum() {
        Overview.Votes actual = overview.quorum();
        ClusterStatus managed = overview.managed();
        if (actual == null) {
            return "unknown";
        }
        if (managed != null) {
            ConfiguredVotes votes = managed.votes();
            boolean isQuorate = votes.present() >= votes.needed();
            if (actual.equals(new Overview.Votes(isQuorate, votes.present(), votes.expected(), votes.needed()))) {

                boolean mayAnyStop = overview.nodes().stream()
                        .filter(Overview.NodeRow::isInRing)
                        .map(node -> overview.impactOf(node.id()))
                        .allMatch(impact ->
                                impact.isSafe() || !impact.provingMoves().isEmpty());
                int spare = mayAnyStop
                        ? Math.min(votes.spareNodes(), overview.services().spareServers())
                        : 0;
                return new ConfiguredVotes(votes.expected(), votes.needed(), votes.present(), spare).describe();
            }
        }
        return (actual.needed() == 0
                        ? "votes are not counted"
                        : actual.present() + " of " + actual.expected() + " votes present, " + actual.needed()
                                + " needed")
                + (actual.isQuorate() ? "; quorate" : "; NOT QUORATE");
    }

    private String nodes() {
        ClusterStatus managed = overview.managed();
        List<String> header = new ArrayList<>(List.of("Id", "Name", "Addresses", "Votes", "In ring", "Links"));
        if (managed != null) {
            header.addAll(List.of("Version", "State"));
        }
        TextTable table = new TextTable(header.toArray(String[]::new));
        for (Overview.NodeRow node : overview.nodes()) {
            List<Object> row = new ArrayList<>(List.of(
                    Integer.toUnsignedString(node.id()),
                    node.name(),
                    String.join(",", node.addresses()),
                    node.votes(),
                    (node.isInRing() ? "yes" : overview.hasStoppedCleanly(node.id()) ? "no, stopped" : "no")
                            + (node.isWitness() ? ", witness" : "")
                            + (overview.services().maintenance().isStandby(node.id()) ? ", standby" : ""),
                    links(node.id())));
            if (managed != null) {
                row.add(managed.version(node.id()).map(String::valueOf).orElse("-"));
                row.add(managed.state(node.id()));
            }
            table.row(row.toArray());
        }
        return overview.nodes().isEmpty() ? "" : table.toString();
    }

    private String links(int nodeId) {
        List<LinkStatus> links = overview.linksTo(nodeId);
        String states = links.stream()
                .map(link -> (links.size() == 1 ? "" : "link " + link.linkNumber() + " ") + Overview.stateOf(link))
                .collect(Collectors.joining(", "));
        return nodeId == overview.localId() ? "this node" : states.isEmpty() ? "-" : states;
    }

    private String applications() {
        TextTable table = new TextTable("Application", "Kind", "State");
        for (ApplicationStatus application : overview.services().applications()) {
            SingletonStatus singleton = application.singleton();
            String state = application.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            if (singleton == null) {
                table.row(application.name(), "per node", state + " on this node");
            } else if (singleton.ownerNodeId() != 0) {
                table.row(
                        application.name(),
                        "singleton",
                        singleton.describe(names.name(singleton.ownerNodeId())).replaceFirst("^is ", ""));
            } else {
                boolean isDisabled =
                        overview.services().maintenance().disabled().contains(application.name());
                table.row(application.name(), "singleton", isDisabled ? "disabled" : "DOWN");
            }
        }
        return overview.services().applications().isEmpty() ? "" : table.toString();
    }

    private String disks() {
        TextTable table = new TextTable("Disk", "Singleton", "Protection");
        List<ApplicationStatus> withDisks = overview.services().applications().stream()
                .filter(each -> !each.disks().isEmpty())
                .toList();
        for (ApplicationStatus application : withDisks) {
            application.disks().forEach(disk -> table.row(disk.device(), application.name(), disk.describe()));
        }
        return withDisks.isEmpty() ? "" : table.toString();
    }

    private String floating() {
        TextTable table = new TextTable("Floating", "Addresses", "Owner");
        for (BalancerStatus.Floating floating : overview.services().balancer().floating()) {
            table.row(
                    floating.name(),
                    String.join(",", floating.addresses()),
                    floating.ownerNodeId() == 0 ? "NONE" : names.name(floating.ownerNodeId()));
        }
        return overview.services().balancer().floating().isEmpty() ? "" : table.toString();
    }

    private String pools() {
        Map<String, List<BalancerStatus.PoolMember>> pools = overview.services().balancer().backends().stream()
                .collect(Collectors.groupingBy(BalancerStatus.PoolMember::pool, TreeMap::new, Collectors.toList()));
        TextTable table = new TextTable("Pool", "Addresses", "Backends");
        pools.forEach((pool, backends) -> {
            String addresses = overview.services().balancer().services().stream()
                    .filter(service -> service.pool().equals(pool))
                    .map(BalancerStatus.Service::address)
                    .distinct()
                    .collect(Collectors.joining(","));
            table.row(pool, addresses.isEmpty() ? "-" : addresses, backends(backends));
        });
        return pools.isEmpty() ? "" : table.toString();
    }

    /** Counts the backends that are up, and names the first of the others. */
    private static String backends(List<BalancerStatus.PoolMember> backends) {
        List<String> others = backends.stream()
                .filter(backend -> backend.state() != Backend.State.UP)
                .map(backend -> backend.name() + " "
                        + (backend.configuredState() == BalancerStatus.AdminState.DISABLED
                                ? "disabled"
                                : backend.state().name().toLowerCase(Locale.ROOT)))
                .toList();
        return (backends.size() - others.size()) + " of " + backends.size() + " up"
                + others.stream()
                        .limit(MAX_LISTED_BACKENDS)
                        .map(other -> ", " + other)
                        .collect(Collectors.joining())
                + (others.size() > MAX_LISTED_BACKENDS ? ", ..." : "");
    }

    private String remarks() {
        List<String> lines = new ArrayList<>();
        List<String> modes = modes(overview.services().maintenance());
        if (!modes.isEmpty()) {
            lines.add("Maintenance: " + String.join("; ", modes) + ".");
        }
        for (Overview.NodeRow node : overview.nodes()) {
            List<String> stopped = overview.impactOf(node.id()).stopped().stream()
                    .map(ServiceId::toString)
                    .toList();
            if (!stopped.isEmpty()) {
                lines.add("Without " + names.name(node.id()) + ", the cluster would lose " + String.join(", ", stopped)
                        + ".");
            }
            if (!overview.impactOf(node.id()).provingMoves().isEmpty()) {
                lines.add(overview.impactOf(node.id()).message());
            }
        }
        if (overview.nodes().stream().anyMatch(node -> node.isWitness() && node.id() == overview.localId())) {
            lines.add(
                    "This node is a witness. It lists the problems of the services, but only a server shows their state.");
        }
        ClusterStatus managed = overview.managed();
        if (managed == null) {
            lines.add(ClusterComponent.NOT_MANAGED);
        } else {
            if (managed.validTokens() > 0) {
                lines.add("Valid join tokens on this node: " + managed.validTokens());
            }
            ConfiguredVotes.advice(managed.replies().revision().text()).ifPresent(lines::add);
        }
        return String.join("\n", lines);
    }

    private List<String> modes(MaintenanceState state) {
        List<String> modes = new ArrayList<>();
        state.standbyNodeIds().forEach(id -> modes.add(names.name(id) + " is in standby"));
        state.disabled().forEach(name -> modes.add(name + " is disabled"));
        state.frozen().forEach(name -> modes.add(name + " is frozen"));
        state.preferredNodeIds().forEach((name, id) -> modes.add(name + " prefers " + names.name(id)));
        return modes;
    }
}
