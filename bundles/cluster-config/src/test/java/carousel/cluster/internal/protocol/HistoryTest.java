package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.Failures;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Outdated copies, the history and rollbacks in a simulated cluster. */
class HistoryTest {
    private final SimulatedCluster cluster;
    private final Machine first;
    private final Revision before;

    HistoryTest() throws ClusterException {
        cluster = new SimulatedCluster(3, 1);
        first = cluster.node(1);
        before = cluster.newest();
    }

    private Revision apply(ConfigText file, boolean isForced) throws ClusterException {
        return first.change(base -> first.edits().apply(base, file, isForced, cluster.output::add));
    }

    private Revision rollBack(Revision earlier) throws ClusterException {
        Revision stored = first.edits().version(cluster.newest(), earlier.text().version());
        return first.change(base -> first.edits().rollBack(base, stored, cluster.output::add));
    }

    private List<RevisionHistory.Entry> entries(int id) {
        return cluster.node(id).participant.history().entries(cluster.newest());
    }

    private ConfigText copyWithDebug() {
        return before.text().with("logging", "debug", "on");
    }

    @Test
    void rejectsAnOlderCopyAndShowsBothChanges() throws ClusterException {
        Revision newer = cluster.node(2).change(setToken(7000));
        assertEquals(
                """
                Nothing was changed, because the file is based on config_version 5, but the cluster has 6.
                  config_version 6: %s, user2 on n2: test
                Changes in the cluster since config_version 5:
                  + totem.token: 7000
                Changes in the file since config_version 5:
                  + logging.debug: on
                Make your change again with "carousel cluster edit", or in a new copy of corosync.conf. \
                To apply the file as it is, use --force.""".formatted(newer.origin().time()),
                assertThrows(ClusterException.class, () -> apply(copyWithDebug(), false))
                        .reason());
        assertEquals(newer, cluster.newest());
        assertEquals(
                copyWithDebug().withVersion(7), apply(copyWithDebug(), true).text());
    }

    @Test
    void rejectsACopyFromTheMiddleOfAJoin() throws ClusterException {
        cluster.join(first, "n4");
        ConfigText copy = cluster.newest().text().with("logging", "debug", "on");
        cluster.node(4).recover();
        Failures.expect("- nodelist.node[n4].quorum_votes: 0", () -> apply(copy, false));
        Failures.expect("based on config_version 5", () -> apply(copyWithDebug(), false));
    }

    @Test
    void rejectsACopyThatIsOlderThanTheHistory() {
        Failures.expect("not in the history", () -> apply(copyWithDebug().withVersion(0), false));
    }

    @Test
    void appliesTheSameFileTwice() throws ClusterException {
        assertEquals(apply(copyWithDebug(), false), apply(copyWithDebug(), false));
    }

    @Test
    void appliesAGeneratedFileWithAWarningIfItUndoesTheLastChange() throws ClusterException {
        first.change(setToken(7000));
        Revision result = apply(copyWithDebug().without("totem", "config_version"), false);
        assertEquals(7, result.text().version());
        assertTrue(cluster.output.toString().contains("undoes all of config_version 6"), cluster.output::toString);
    }

    @Test
    void editFailsAfterAnotherChangeWhateverVersionItsFileHas() throws ClusterException {
        cluster.node(2).change(setToken(7000));
        ConfigText edited = copyWithDebug().withVersion(99);
        Failures.expect(
                "+ totem.token: 7000", () -> first.change(base -> first.edits().edit(base, before, edited)));
    }

    @Test
    void everyNodeKeepsTheLastFiftyEvenIfItWasDownOrJoinedLater() throws ClusterException {
        cluster.node(3).isUp = false;
        for (int i = 0; i < 55; i++) {
            cluster.node(1 + i % 2).change(setToken(1000 + i));
        }
        cluster.join(first, "n4");
        cluster.healAndCheck();
        assertEquals(50, entries(1).size());
        assertEquals(
                List.of("n4 (automatic)", "n1 user1", "n1 user1", "n2 user2"),
                entries(1).stream()
                        .limit(4)
                        .map(entry ->
                                entry.origin().node() + " " + entry.origin().user())
                        .toList());
        cluster.node(2).boot();
        for (int id = 2; id <= 4; id++) {
            assertEquals(entries(1), entries(id));
        }
        Failures.expect("no config_version 5", () -> rollBack(before));
    }

    @Test
    void unwritableOrDamagedHistoryIsReportedAndRepaired() throws ClusterException {
        cluster.node(2).unwritable = file -> file.toString().contains("history");
        first.change(setToken(1));
        assertTrue(cluster.output.toString().contains("n2: The history of this node lacks config_version 6"));
        first.change(setToken(2));
        cluster.node(3)
                .files
                .replaceAll((file, content) -> file.toString().contains("history") ? Bytes.EMPTY : content);
        cluster.node(3).isUp = false;
        cluster.healAndCheck();
        assertEquals(7, entries(1).size());
        assertEquals(entries(1), entries(2));
        assertEquals(entries(1), entries(3));
    }

    @Test
    void rollbackKeepsTheNodesAndTheKey() throws ClusterException {
        Revision earlier =
                first.change(base -> Edits.apply(base, base.text().with("quorum", "expected_votes", "3"), ""));
        first.change(setToken(7000));
        first.change(base -> Edits.remove(base, List.of("n3"), 1));
        cluster.join(first, "n4");
        cluster.node(4).recover();
        cluster.join(first, "n5");
        cluster.node(5).recover();
        Revision current = first.change(cluster.rotateKey());
        assertEquals(
                earlier.sequence(),
                first.edits().beforeLastSettingsChange(current).sequence());

        Revision result = rollBack(earlier);
        assertEquals(current.text().without("totem", "token").withVersion(14), result.text());
        assertEquals(Optional.of("4"), result.text().value("quorum", "expected_votes"));
        assertEquals(current.key(), result.key());
        assertEquals(current.members(), cluster.healAndCheck().members());
    }

    @Test
    void rollbackDoesNotTakeTheVoteOfANodeThatWasJoining() throws ClusterException {
        cluster.join(first, "n4");
        Revision joining = cluster.newest();
        cluster.node(4).recover();
        first.change(setToken(1));
        assertEquals(1, rollBack(joining).node(4).votes());
    }

    @Test
    void rollbackUndoesALinkAndIsValidated() throws ClusterException {
        first.change(setToken(1));
        Revision invalid = cluster.newest();
        first.change(setToken(2));
        first.change(base -> Edits.addLink(base, List.of("n1=x", "n2=y", "n3=z")));
        cluster.node(3).host.invalidSetting = "totem.token: 1";
        Failures.expect("n3: Invalid", () -> rollBack(invalid));
        assertEquals(before.text().withVersion(9), rollBack(before).text());
    }

    @Test
    void readingTheNewestRevisionNeedsAMajority() throws ClusterException {
        first.change(Change.of(setToken(1), ChangeOptions.NONE, "root", "edit"));
        cluster.node(2).isUp = false;
        cluster.node(3).isUp = false;
        Failures.expect("no quorum", () -> first.coordinator().newest(false, ""));
        assertEquals(cluster.newest(), first.coordinator().newest(true, ""));
        assertFalse(entries(1).isEmpty());
    }
}
