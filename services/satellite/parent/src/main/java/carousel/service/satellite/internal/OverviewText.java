package carousel.service.satellite.internal;

import carousel.api.internal.CertificateValidity;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.text.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the output of {@link SatellitesCommand}. */
record OverviewText(SatelliteOverview overview, Instant now) {
    /** Certificates that were issued together expire together, and thousands of warnings would bury the status. */
    private static final int MAX_WARNINGS = 10;

    private static final int MAX_NAMES = 10;

    /** Lists the satellites. A line names the release only if it differs from that of this parent. */
    String list(String ownRelease) {
        StringJoiner lines = new StringJoiner("\n").setEmptyValue("there are no satellites");
        for (SatelliteStatus satellite : overview.satellites()) {
            String parent = satellite.parentId() == 0
                    ? " has no parent: " + satellite.reason()
                    : " parent " + Integer.toUnsignedString(satellite.parentId());
            CertificateValidity dates = CertificateValidity.of(satellite);
            String warning =
                    dates != null && dates.needsRenewal(now) ? "; its certificate " + describe(dates.expiry()) : "";
            boolean differs =
                    !satellite.release().isEmpty() && !satellite.release().equals(ownRelease);
            lines.add(name(satellite) + parent + (differs ? "; release " + satellite.release() : "") + warning);
        }
        return lines.toString();
    }

    /**
     * Returns a line about the satellites that have failed over instead of moving, or an empty string.
     *
     * @param lossy the parents and satellites that run release 0.8.0
     */
    String gapsSince(SatelliteOverview before, Set<Integer> lossy) {
        Map<Integer, Integer> earlierParents = before.satellites().stream()
                .collect(Collectors.toMap(SatelliteStatus::nodeId, SatelliteStatus::parentId));
        List<SatelliteStatus> moved = overview.satellites().stream()
                .filter(satellite -> {
                    int earlier = earlierParents.getOrDefault(satellite.nodeId(), 0);
                    return earlier != 0
                            && earlier != satellite.parentId()
                            && Stream.of(satellite.nodeId(), earlier, satellite.parentId())
                                    .anyMatch(lossy::contains);
                })
                .toList();
        return moved.isEmpty()
                ? ""
                : "\nThe processes on these satellites have left and rejoined their groups, and have missed the"
                        + " messages in between, because the satellite or a parent runs release 0.8.0: "
                        + names(moved);
    }

    String status() {
        StringJoiner lines = new StringJoiner("\n");
        List<SatelliteStatus> satellites = overview.satellites();
        long connected = satellites.stream()
                .filter(satellite -> satellite.parentId() != 0)
                .count();
        lines.add("Satellites: " + connected + " of " + satellites.size() + " connected");
        for (SatelliteOverview.Parent parent : overview.parents()) {
            String pinned = satellites.stream()
                    .filter(satellite -> satellite.pinnedParentId() == parent.nodeId())
                    .map(satellite -> Integer.toString(satellite.nodeId()))
                    .collect(Collectors.joining(" "));
            lines.add("Parent " + Integer.toUnsignedString(parent.nodeId()) + ": " + parent.satelliteCount()
                    + " connected" + (parent.draining() ? ", drained" : "")
                    + (pinned.isEmpty() ? "" : ", pinned: " + pinned));
        }
        satellites.stream()
                .filter(satellite -> !satellite.release().isEmpty())
                .collect(Collectors.groupingBy(SatelliteStatus::release, TreeMap::new, Collectors.counting()))
                .forEach((release, count) ->
                        lines.add("Release " + release + ": " + count + " of " + satellites.size()));
        String reason = overview.rebalancing().reason();
        lines.add("Rebalancing: " + overview.rebalancing().state().label()
                + (reason.isEmpty() ? "" : " (" + reason + ")"));
        for (SatelliteOverview.Certificate certificate : overview.certificates()) {
            lines.add((CertificateValidity.of(certificate).needsRenewal(now)
                            ? "Warning: the certificate "
                            : "Certificate: ")
                    + certificate.description() + " " + describe(certificate.expiry()));
        }
        List<String> warnings = new ArrayList<>();
        for (SatelliteStatus satellite : satellites) {
            CertificateValidity dates = CertificateValidity.of(satellite);
            if (dates != null && dates.needsRenewal(now)) {
                warnings.add(
                        "Warning: the certificate of satellite " + name(satellite) + " " + describe(dates.expiry()));
            }
        }
        warnings.stream().limit(MAX_WARNINGS).forEach(lines::add);
        if (warnings.size() > MAX_WARNINGS) {
            lines.add("Warning: " + warnings.size()
                    + " certificates of satellites need renewal. \"carousel satellites\" lists all.");
        }
        return lines.toString();
    }

    /** Names the satellites that present each join secret or authority. */
    String credentials() {
        StringJoiner lines = new StringJoiner("\n");
        byCredentials(overview.satellites())
                .forEach((credentials, satellites) -> lines.add(
                        satellites.size() + " of " + overview.satellites().size() + " satellites "
                                + (credentials.isEmpty() ? "have unknown credentials" : "present " + credentials) + ": "
                                + names(satellites)));
        return lines.toString();
    }

    static Map<String, List<SatelliteStatus>> byCredentials(List<SatelliteStatus> satellites) {
        return satellites.stream()
                .collect(Collectors.groupingBy(SatelliteStatus::credentials, TreeMap::new, Collectors.toList()));
    }

    /** Names the first satellites, and counts the others. */
    static String names(List<SatelliteStatus> satellites) {
        String first =
                satellites.stream().limit(MAX_NAMES).map(OverviewText::name).collect(Collectors.joining(", "));
        return satellites.size() <= MAX_NAMES
                ? first
                : first + " and " + (satellites.size() - MAX_NAMES)
                        + " more, which \"carousel satellites --json\" lists";
    }

    private static String name(SatelliteStatus satellite) {
        return satellite.nodeId() + " (" + satellite.name() + ")";
    }

    private String describe(Instant expiry) {
        return (now.isAfter(expiry) ? "expired at " : "expires at ") + expiry;
    }

    String json() {
        return Json.text(new OverviewJson(
                overview.satellites().stream().map(SatelliteJson::of).toList(),
                overview.parents().stream()
                        .map(parent -> new ParentJson(
                                Integer.toUnsignedLong(parent.nodeId()), parent.satelliteCount(), parent.draining()))
                        .toList(),
                new RebalancingJson(
                        overview.rebalancing().state().label(),
                        overview.rebalancing().reason(),
                        overview.rebalancing().moves()),
                overview.certificates().stream()
                        .map(certificate -> new CertificateJson(certificate.description(), certificate.expiry()))
                        .toList()));
    }

    private record OverviewJson(
            List<SatelliteJson> satellites,
            List<ParentJson> parents,
            RebalancingJson rebalancing,
            List<CertificateJson> certificates) {}

    private record ParentJson(long nodeid, int satellites, boolean draining) {}

    private record RebalancingJson(String state, String reason, long moves) {}

    private record CertificateJson(String description, Instant expiry) {}

    private record SatelliteJson(
            long nodeid,
            String name,
            String address,
            long parent,
            String state,
            @Nullable String reason,
            @Nullable Long pinnedParent,
            @Nullable String release,
            @Nullable String credentials,
            @Nullable Instant certificateExpiry) {
        static SatelliteJson of(SatelliteStatus satellite) {
            return new SatelliteJson(
                    Integer.toUnsignedLong(satellite.nodeId()),
                    satellite.name(),
                    satellite.address(),
                    Integer.toUnsignedLong(satellite.parentId()),
                    satellite.state().label(),
                    satellite.parentId() == 0 ? satellite.reason() : null,
                    satellite.pinnedParentId() == 0 ? null : Integer.toUnsignedLong(satellite.pinnedParentId()),
                    satellite.release().isEmpty() ? null : satellite.release(),
                    satellite.credentials().isEmpty() ? null : satellite.credentials(),
                    satellite.certificateExpiry());
        }
    }
}
