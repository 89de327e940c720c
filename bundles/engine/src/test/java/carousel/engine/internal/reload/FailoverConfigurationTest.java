package carousel.engine.internal.reload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.config.FailureDetection;
import carousel.api.internal.totem.FailoverSettings;
import carousel.api.totem.TotemSettings;
import carousel.engine.internal.Configurations;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailoverConfigurationTest {
    /** Returns three nodes with fast times, this effective token timeout and these keys in their file. */
    private static ClusterConfiguration with(long tokenMillis, Map<String, Integer> keys) {
        ClusterConfiguration base = Configurations.threeNodes(Path.of("state"));
        base.keys().put("totem.failure_detection", "adaptive");
        keys.forEach((key, value) -> {
            base.keys().put(key, value.toString());
            base.map().put(key, new CmapValue.IntegerValue(CmapType.UINT32, value));
        });
        return Configurations.changed(
                base,
                TotemSettings.defaults(1, tokenMillis),
                base.knet(),
                base.logging(),
                Configurations.node(1, 1),
                Configurations.node(2, 1),
                Configurations.node(3, 1));
    }

    private static long evictionMillis(long tokenMillis, Map<String, Integer> keys) {
        return FailoverConfiguration.forRing(with(tokenMillis, keys)).evictionMillis();
    }

    @Test
    void ignoresTheDefaultCoefficient() {
        assertEquals(
                FailoverSettings.defaults(3000, List.of(1, 2, 3)), FailoverConfiguration.forRing(with(3650, Map.of())));
        assertEquals(1000, evictionMillis(1650, Map.of("totem.token", 1000)));
    }

    @Test
    void honoursExplicitCoefficientAndConsensus() {
        assertEquals(3650, evictionMillis(3650, Map.of("totem.token_coefficient", 650)));
        assertEquals(8000, evictionMillis(3650, Map.of("totem.consensus", 5000)));
        assertEquals(8100, evictionMillis(3100, Map.of("totem.token_coefficient", 100, "totem.consensus", 5000)));
    }

    @Test
    void corosyncModeDisablesBothLayers() {
        ClusterConfiguration configuration = with(3650, Map.of());
        configuration.keys().put("totem.failure_detection", "corosync");

        assertEquals(FailoverSettings.OFF, FailoverConfiguration.forRing(configuration));
        assertFalse(FailoverConfiguration.forLinks(configuration).enabled());
    }

    @Test
    void toleratedPauseIsTheShorterOfEvictionTimeAndTokenTimeout() {
        assertEquals(3000, FailoverConfiguration.toleratedPauseMillis(with(3650, Map.of())));
        assertEquals(3650, FailoverConfiguration.toleratedPauseMillis(with(3650, Map.of("totem.consensus", 5000))));

        ClusterConfiguration withoutEviction = with(3650, Map.of());
        withoutEviction.keys().put("totem.failure_detection", "corosync");
        assertEquals(3650, FailoverConfiguration.toleratedPauseMillis(withoutEviction));
    }

    @Test
    void fileWithoutTheKeyKeepsOnlyWhatSavesTimeUnlessItNeedsTheLease() {
        ClusterConfiguration migrated = with(3650, Map.of());
        migrated.keys().remove("totem.failure_detection");

        assertFalse(FailoverConfiguration.forRing(migrated).enabled());
        assertTrue(FailoverConfiguration.forRing(migrated).retransmitsEarly());
        assertTrue(FailoverConfiguration.forLinks(migrated).enabled());
        assertFalse(FailoverConfiguration.forLinks(migrated).supportsFailover());

        migrated.map().put(FailureDetection.LEASE_REASON_KEY, CmapValue.of("the file has a singleton"));

        assertEquals(3650 + 4380, FailoverConfiguration.forRing(migrated).evictionMillis());
        assertTrue(FailoverConfiguration.forRing(migrated).enabled());
        assertTrue(FailoverConfiguration.forLinks(migrated).supportsFailover());
    }

    @Test
    void tolerantLeaseCoversTheWholeEvictionTimeIfADaemonsLinksStayUp() {
        FailoverSettings fast = FailoverSettings.defaults(3000, List.of(1, 2, 3));
        TotemSettings totem = TotemSettings.defaults(1, 3650);

        assertEquals(8030 - 750, fast.tolerant(totem, 912, 1825).interruptionMillis());
        assertEquals(8030 - 200, fast.tolerant(totem, 200, 1825).interruptionMillis());
        assertEquals(8030, fast.tolerant(totem, 912, 60_000).interruptionMillis());
    }

    @Test
    void digestRevealsAnotherTokenTimeoutButIgnoresLocalSettings() {
        int digest = FailoverConfiguration.forLinks(with(3650, Map.of())).configDigest();

        assertNotEquals(
                digest, FailoverConfiguration.forLinks(with(1650, Map.of())).configDigest());
        assertEquals(
                digest,
                FailoverConfiguration.forLinks(with(3650, Map.of("totem.quarantine_time", 0)))
                        .configDigest());
    }
}
