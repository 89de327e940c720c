package carousel.cluster.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import org.junit.jupiter.api.Test;

/** Changes a cluster whose file has its fast times only from the comment of release 0.4.0. */
class ImpliedTimesTest {
    private static final String COMMENT = "# To change this file on all nodes, run \"carousel cluster edit\".";
    private static final Revision NEW = AgreementRulesTest.nodes(3);
    private static final ConfigText PLAIN = NEW.text().without("totem", "failure_detection");
    private static final ConfigText OLD =
            PLAIN.withCommentReplaced("# Run \"carousel cluster edit\" to change this file on all nodes.", COMMENT);

    private final SimulatedCluster cluster;
    private final SimulatedCluster.Machine first;

    ImpliedTimesTest() throws ClusterException {
        cluster = SimulatedCluster.of(NEW.with(OLD));
        first = cluster.node(1);
    }

    private Revision apply(ConfigText file) throws ClusterException {
        return first.change(base -> first.edits().apply(base, file, false, line -> {}));
    }

    private static String detection(Revision revision) {
        return revision.text().value("totem", "failure_detection").orElse("");
    }

    @Test
    void nextChangeWritesTheKeyWhichThenDecidesAlone() throws ClusterException {
        Revision migrated = first.change(cluster.rotateKey());
        assertEquals("adaptive", detection(cluster.healAndCheck()));
        assertFalse(migrated.text().contains(COMMENT));

        assertEquals("", detection(apply(migrated.text().without("totem", "failure_detection"))));
    }

    @Test
    void changeThatDeletesTheCommentKeepsTheTimes() throws ClusterException {
        assertEquals("adaptive", detection(apply(PLAIN)));
    }

    @Test
    void explicitValueIsKept() throws ClusterException {
        assertEquals("tolerant", detection(apply(OLD.with("totem", "failure_detection", "tolerant"))));
    }

    @Test
    void unchangedFileAndReplacementWriteNothing() throws ClusterException {
        apply(OLD);
        cluster.node(3).isUp = false;
        cluster.replace(first, "n3");

        assertEquals(OLD, cluster.healAndCheck().text());
    }

    @Test
    void fileThatWasEditedInPlaceIsAppliedOnce() throws ClusterException {
        ConfigText file = OLD.with("totem", "token", "7000");
        first.files.put(SimulatedCluster.CONFIGURATION, file.bytes());

        Revision applied = apply(file);

        assertEquals("adaptive", detection(applied));
        assertEquals(applied, apply(file));
    }

    @Test
    void rollbackKeepsTheKey() throws ClusterException {
        Revision earlier = first.edits().beforeLastSettingsChange(first.change(SimulatedCluster.setToken(7000)));

        assertEquals("adaptive", detection(first.change(base -> first.edits().rollBack(base, earlier, line -> {}))));
    }
}
