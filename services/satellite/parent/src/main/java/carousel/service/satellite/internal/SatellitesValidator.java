package carousel.service.satellite.internal;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeReferences;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import carousel.text.net.SatelliteSection;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Validates a parent's {@code satellites} section and its join secret or certificates for {@code carousel check}. */
public final class SatellitesValidator implements SectionValidator {
    private static final int TESTED_SATELLITES = 5000;
    private static final int TESTED_SATELLITES_PER_PARENT = 2500;

    private static final long OVERVIEW_TIMEOUT_SECONDS = 2;

    /**
     * The parent in this bundle.
     *
     * @param credentials the running configuration cannot tell these, because its files may have been replaced
     */
    record RunningParent(LinkSecurity credentials, Supplier<CompletableFuture<SatelliteOverview>> overview) {}

    /** Null outside a node, and in a node that is no parent. */
    private static volatile @Nullable RunningParent runningParent;

    static void setRunningParent(@Nullable RunningParent parent) {
        runningParent = parent;
    }

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        SatelliteSettings settings = SatelliteSettings.of(configuration);
        List<String> messages = new ArrayList<>(settings.problems());
        NodeNames names = NodeNames.of(configuration);
        NodeReferences.unknown(SatelliteSection.PREFIX, configuration.keys(), names)
                .forEach(reference -> messages.add(reference.message(names)));
        // A witness is not installed to serve satellites, so it may lack the credentials.
        if (!settings.satellites().isEmpty() && !configuration.isWitness()) {
            try {
                LinkSecurity.of(configuration, LinkSecurity.Role.PARENT);
            } catch (IOException | GeneralSecurityException e) {
                messages.add("satellites: this node cannot be a parent: " + e.getMessage());
            }
        }
        return messages;
    }

    @Override
    public List<String> warningsOfHost(ClusterConfiguration configuration) {
        int count = SatelliteSettings.of(configuration).satellites().size();
        // After a failure, the remaining parents need the capacity for all satellites.
        int testedCount = Math.min(
                TESTED_SATELLITES,
                TESTED_SATELLITES_PER_PARENT * Math.max(1, configuration.nodes().size() - 1));
        if (count <= testedCount) {
            return List.of();
        }
        return List.of("satellites: " + count + " satellites are more than the tested size, which is "
                + TESTED_SATELLITES_PER_PARENT + " with one or two parents and " + TESTED_SATELLITES
                + " with three or more");
    }

    @Override
    public List<ChangeEffect> effects(ClusterConfiguration running, ClusterConfiguration next) {
        Map<Integer, Satellite> before = SatelliteSettings.of(running).satellites();
        Map<Integer, Satellite> after = SatelliteSettings.of(next).satellites();
        List<ChangeEffect> effects = new ArrayList<>(effectsOfSections(before, after));
        List<String> added = after.values().stream()
                .filter(satellite -> !before.containsKey(satellite.nodeId()))
                .map(Satellite::name)
                .toList();
        if (!added.isEmpty()) {
            effects.add(ChangeEffect.harmless(
                    added.size() == 1
                            ? "The parents connect to satellite " + added.getFirst() + "."
                            : "The parents connect to " + added.size() + " new satellites, from " + added.getFirst()
                                    + " to " + added.getLast() + "."));
        }
        if (!before.isEmpty() && !after.isEmpty()) {
            effects.addAll(effectsOfCredentials(running, next, after.keySet()));
        }
        return effects;
    }

    private static List<ChangeEffect> effectsOfCredentials(
            ClusterConfiguration running, ClusterConfiguration next, Set<Integer> remaining) {
        RunningParent parent = runningParent;
        LinkSecurity before;
        LinkSecurity after;
        try {
            after = LinkSecurity.of(next, LinkSecurity.Role.PARENT);
            before = parent == null ? LinkSecurity.of(running, LinkSecurity.Role.PARENT) : parent.credentials();
        } catch (IOException | GeneralSecurityException e) {
            return List.of(); // validate reports unusable files, which change no connection
        }
        Set<TrustAnchor> kept = after.anchors().keySet();
        List<ChangeEffect> effects = new ArrayList<>();
        Map<TrustAnchor, String> withdrawn = new LinkedHashMap<>(before.anchors());
        withdrawn.keySet().removeAll(kept);
        if (!withdrawn.isEmpty()) {
            List<SatelliteStatus> satellites = parent == null ? null : satellitesOf(parent, remaining);
            withdrawn.values().forEach(name -> effects.addAll(effectsOfWithdrawal(name, satellites)));
        }
        if (!before.hasSameIdentity(after)
                && !Collections.disjoint(before.anchors().keySet(), kept)) {
            effects.add(ChangeEffect.harmless(
                    "The connections to satellites are replaced gradually, with the parents' new credentials."));
        }
        return List.copyOf(effects);
    }

    /** Returns the state of these satellites, or null if the parent does not respond. */
    private static @Nullable List<SatelliteStatus> satellitesOf(RunningParent parent, Set<Integer> ids) {
        try {
            return parent
                    .overview()
                    .get()
                    .orTimeout(OVERVIEW_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .satellites()
                    .stream()
                    .filter(satellite -> ids.contains(satellite.nodeId()))
                    .toList();
        } catch (CompletionException | RejectedExecutionException e) {
            return null;
        }
    }

    private static List<ChangeEffect> effectsOfWithdrawal(String name, @Nullable List<SatelliteStatus> satellites) {
        if (satellites == null) {
            return List.of(ChangeEffect.disruptive("Satellites that still present " + name + " are disconnected."));
        }
        Map<String, List<SatelliteStatus>> groups = OverviewText.byCredentials(satellites);
        List<SatelliteStatus> holders = groups.get(name);
        List<SatelliteStatus> unknown = groups.get("");
        List<ChangeEffect> effects = new ArrayList<>();
        if (holders != null) {
            effects.add(ChangeEffect.disruptive("These satellites still present " + name + ", and are disconnected: "
                    + OverviewText.names(holders) + "."));
        }
        if (unknown != null) {
            effects.add(ChangeEffect.disruptive(
                    "These satellites have unknown credentials, and are rejected if they present " + name + ": "
                            + OverviewText.names(unknown) + "."));
        }
        return effects.isEmpty()
                ? List.of(
                        ChangeEffect.harmless("The parents stop accepting " + name + ", which no satellite presents."))
                : effects;
    }

    private static List<ChangeEffect> effectsOfSections(Map<Integer, Satellite> before, Map<Integer, Satellite> after) {
        List<String> names = before.values().stream()
                .filter(old -> {
                    Satellite now = after.get(old.nodeId());
                    return now == null
                            || !now.address().equals(old.address())
                            || !now.cmapRead().equals(old.cmapRead());
                })
                .map(Satellite::name)
                .toList();
        if (names.isEmpty()) {
            return List.of();
        }
        return List.of(ChangeEffect.disruptive(
                names.size() == 1
                        ? "Satellite " + names.get(0) + " is disconnected."
                        : names.size() + " satellites are disconnected, from " + names.get(0) + " to "
                                + names.get(names.size() - 1) + "."));
    }
}
