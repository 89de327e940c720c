package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.config.AccessRules;
import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.satellite.link.LinkSecurity;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SatellitesValidatorTest {
    private static ClusterConfiguration rack(int count, String parents) {
        return rack(count, parents, 1);
    }

    private static ClusterConfiguration rack(int count, String parents, int nodes) {
        return KeyOnlyConfiguration.of(
                Path.of("corosync.conf"),
                Map.of(
                        "satellites.rack.nodeid",
                        "100",
                        "satellites.rack.address",
                        "10.1.0.1",
                        "satellites.rack.count",
                        Integer.toString(count),
                        "satellites.rack.parents",
                        parents),
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(id ->
                                new NodeConfiguration(id, "node" + id, new TreeMap<>(), Collections.emptySortedMap()))
                        .toList());
    }

    @Test
    void reportsAnUnknownParentOncePerSection() {
        assertEquals(
                List.of("satellites.rack.parents refers to the node id 7, which is not in the nodelist."
                        + " The nodes are node1 (id 1)"),
                new SatellitesValidator()
                        .validate(rack(5, "1, 7")).stream()
                                .filter(message -> message.contains("refers to"))
                                .toList());
    }

    @Test
    void nameOfARemovedParentKeepsTheSatellites() {
        ClusterConfiguration configuration = rack(2, "gone 1");

        assertEquals(
                List.of(List.of(1), List.of(1)),
                SatelliteSettings.of(configuration).satellites().values().stream()
                        .map(Satellite::parents)
                        .toList());
        assertEquals(
                1,
                new SatellitesValidator()
                        .validate(configuration).stream()
                                .filter(message -> message.contains("refers to the node gone"))
                                .count());
    }

    @ParameterizedTest
    @CsvSource({"2500, 1, false", "2501, 2, true", "5000, 3, false", "5001, 3, true", "5001, 9, true"})
    void warnsAboveTheTestedSize(int count, int nodes, boolean warns) {
        List<String> messages = new SatellitesValidator().warningsOfHost(rack(count, "1", nodes));
        assertEquals(warns, messages.stream().anyMatch(message -> message.contains("more than the tested size")));
    }

    @ParameterizedTest
    @CsvSource({"no, 1", "yes, 0"})
    void onlyAWitnessMayLackTheCredentials(String witness, int mistakes) {
        ClusterConfiguration base = withSecrets(Path.of("/absent"), Path.of("/absent"));
        TreeMap<String, String> keys = new TreeMap<>(base.keys());
        keys.put("nodelist.node.0.witness", witness);
        ClusterConfiguration configuration = new ClusterConfiguration(
                base.file(),
                keys,
                new TreeMap<>(Map.of("nodelist.node.0.nodeid", new CmapValue.IntegerValue(CmapType.UINT32, 1))),
                "keys",
                base.totem(),
                base.knet(),
                base.interfaces(),
                base.nodes(),
                0,
                Path.of("state"),
                base.system(),
                base.logging(),
                base.quorum(),
                AccessRules.rootOnly(),
                List.of());

        assertEquals(mistakes, new SatellitesValidator().validate(configuration).size());
    }

    private static ClusterConfiguration withSecrets(Path own, Path extra) {
        Map<String, String> keys = new TreeMap<>(rack(1, "1").keys());
        keys.put("satellites.secretfile", own.toString());
        keys.put("satellites.extra_secretfile", extra.toString());
        return KeyOnlyConfiguration.of(
                Path.of("corosync.conf"), keys, rack(1, "1").nodes());
    }

    @Test
    void predictsTheEffectOfOtherCredentials(@TempDir Path directory) throws IOException {
        Path first = Files.writeString(directory.resolve("first"), "a".repeat(256));
        Path second = Files.writeString(directory.resolve("second"), "b".repeat(256));
        SatellitesValidator validator = new SatellitesValidator();
        assertEquals(List.of(), validator.effects(withSecrets(first, first), withSecrets(first, second)));
        assertEquals(
                List.of(ChangeEffect.harmless(
                        "The connections to satellites are replaced gradually, with the parents' new credentials.")),
                validator.effects(withSecrets(first, second), withSecrets(second, first)));
        assertEquals(
                List.of(ChangeEffect.disruptive("Satellites that still present " + first + " are disconnected.")),
                validator.effects(withSecrets(first, first), withSecrets(second, second)));
    }

    @Test
    void previewOfAWithdrawalNamesTheSatellites(@TempDir Path directory) throws Exception {
        Path old = Files.writeString(directory.resolve("old"), "a".repeat(256));
        Path next = Files.writeString(directory.resolve("new"), "b".repeat(256));
        String name = "the extra secret " + old;
        assertEquals(
                ChangeEffect.disruptive(
                        "These satellites still present " + name + ", and are disconnected: 100 (rack)."),
                withdrawal(next, old, name));
        assertEquals(
                ChangeEffect.disruptive("These satellites have unknown credentials, and are rejected if they present "
                        + name + ": 100 (rack)."),
                withdrawal(next, old, ""));
        assertEquals(
                ChangeEffect.harmless("The parents stop accepting " + name + ", which no satellite presents."),
                withdrawal(next, old, next.toString()));
    }

    /** Returns the only effect of removing the extra secret from a parent whose satellite has these credentials. */
    private static ChangeEffect withdrawal(Path own, Path extra, String credentials) throws Exception {
        SatelliteStatus satellite = new SatelliteStatus(
                100, "rack", "", 1, SatelliteStatus.State.CONNECTED, "", 0, null, "", Instant.EPOCH, credentials);
        SatelliteOverview overview = new SatelliteOverview(
                List.of(satellite), List.of(), new Rebalancing(Rebalancing.State.ON, "", 0), List.of());
        SatellitesValidator.setRunningParent(new SatellitesValidator.RunningParent(
                LinkSecurity.of(withSecrets(own, extra), LinkSecurity.Role.PARENT),
                () -> CompletableFuture.completedFuture(overview)));
        try {
            List<ChangeEffect> effects =
                    new SatellitesValidator().effects(withSecrets(own, extra), withSecrets(own, own));
            assertEquals(1, effects.size(), effects::toString);
            return effects.getFirst();
        } finally {
            SatellitesValidator.setRunningParent(null);
        }
    }

    @Test
    void predictsWhichSatellitesAreDisconnected() {
        assertEquals(
                List.of(ChangeEffect.harmless("The parents connect to 3 new satellites, from rack-3 to rack-5.")),
                new SatellitesValidator().effects(rack(2, "1"), rack(5, "1")));
        assertEquals(
                List.of(ChangeEffect.disruptive("3 satellites are disconnected, from rack-3 to rack-5.")),
                new SatellitesValidator().effects(rack(5, "1"), rack(2, "1")));
    }
}
