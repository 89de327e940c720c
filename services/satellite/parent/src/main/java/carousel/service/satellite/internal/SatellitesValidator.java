package carousel.service.satellite.internal;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.internal.NodeReferences;
import carousel.api.node.NodeNames;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import carousel.text.net.SatelliteSection;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates a parent's {@code satellites} section and its join secret or certificates for {@code carousel check}. */
public final class SatellitesValidator implements SectionValidator {
    private static final int TESTED_SATELLITES = 5000;
    private static final int TESTED_SATELLITES_PER_PARENT = 2500;

    /**
     * The credentials of the parent in this bundle, or null outside a node. The running configuration cannot tell them,
     * because its files may have been replaced since they were read.
     */
    private static volatile @Nullable LinkSecurity credentialsInUse;

    static void setCredentialsInUse(@Nullable LinkSecurity security) {
        credentialsInUse = security;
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
        if (!before.isEmpty() && !after.isEmpty()) {
            effects.addAll(effectsOfCredentials(running, next));
        }
        return effects;
    }

    private static List<ChangeEffect> effectsOfCredentials(ClusterConfiguration running, ClusterConfiguration next) {
        LinkSecurity before = credentialsInUse;
        LinkSecurity after;
        try {
            after = LinkSecurity.of(next, LinkSecurity.Role.PARENT);
            before = before == null ? LinkSecurity.of(running, LinkSecurity.Role.PARENT) : before;
        } catch (IOException | GeneralSecurityException e) {
            return List.of(); // validate reports unusable files, which change no connection
        }
        Set<TrustAnchor> kept = after.anchors();
        List<ChangeEffect> effects = new ArrayList<>();
        before.anchors().stream()
                .filter(anchor -> !kept.contains(anchor))
                .map(anchor -> switch (anchor.kind()) {
                    case JOIN_SECRET -> "the removed join secret";
                    case AUTHORITY -> "a certificate of a removed authority";
                })
                .distinct()
                .sorted()
                .forEach(withdrawn -> effects.add(ChangeEffect.disruptive(
                        "Satellites that are still connected with " + withdrawn + " are disconnected.")));
        if (!before.hasSameIdentity(after) && !Collections.disjoint(before.anchors(), kept)) {
            effects.add(ChangeEffect.harmless(
                    "The connections to satellites are replaced gradually, with the parents' new credentials."));
        }
        return List.copyOf(effects);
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
