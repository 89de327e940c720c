package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.quorum.VotequorumInfo.Flag;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a reload changes, as daemons did it (services reference 4.8). */
class ReloadVotesTest {
    private static VoteCluster up(VoteSettings settings, Integer... ids) {
        VoteCluster cluster = new VoteCluster(settings, Path.of("no-such-directory"));
        List.of(ids).forEach(cluster::start);
        cluster.ring(List.of(ids));
        return cluster;
    }

    private static Set<Flag> flags(VoteCluster cluster, int id) {
        return cluster.node(id).calls.info(0).join().flags();
    }

    @Test
    void tieBreakerRequiresEvenVotes() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(2).lowest());
        assertEquals(Set.of(Flag.QUORATE, Flag.AUTO_TIE_BREAKER), flags(cluster, 1));
        cluster.reload(VoteSettings.nodes(3));
        assertEquals(Set.of(Flag.QUORATE), flags(cluster, 1));
        cluster.reload(VoteSettings.nodes(4));
        assertEquals(Set.of(Flag.QUORATE, Flag.AUTO_TIE_BREAKER), flags(cluster, 1));
    }

    /** One of three that was cut off after another must not go on beside the two. */
    @Test
    void growingToThreeNodesDisablesTieBreaker() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(2).lowest());
        cluster.reload(VoteSettings.nodes(3).lowest());
        cluster.start(3);
        cluster.ring(List.of(1, 2, 3));
        cluster.split("1,2/3");
        cluster.split("1/2,3");
        assertEquals("1- 2+ 3+", cluster.quorate());
    }

    @Test
    void waitForAllContinuesAfterVotesIncrease() {
        VoteCluster cluster = up(VoteSettings.nodes(2).waitForAll(), 1);
        cluster.reload(VoteSettings.votes(2, 1).waitForAll());
        assertEquals("1-", cluster.quorate());
        assertEquals("3 2 2", cluster.numbers(1));
        VoteCluster two = up(VoteSettings.nodes(2).twoNode(), 1);
        two.reload(VoteSettings.votes(2, 1).twoNode());
        assertEquals("1-", two.quorate());
    }

    @Test
    void removedDeviceLowersExpectedVotes() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(3));
        cluster.reload(1, VoteSettings.nodes(3).device(1L));
        assertEquals("4 3 3", cluster.numbers(2), "one file has it");
        cluster.reload(VoteSettings.nodes(3));
        assertEquals("3 3 2", cluster.numbers(1));
        assertEquals("3 3 2", cluster.numbers(2));
    }

    /** {@code two_node} yields to the tie breaker, and what it implies holds. */
    @Test
    void twoNodeWithTieBreakerEnablesWaitForAll() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(4).lowest());
        cluster.reload(VoteSettings.nodes(4).lowest().twoNode());
        assertEquals(Set.of(Flag.QUORATE, Flag.AUTO_TIE_BREAKER, Flag.WAIT_FOR_ALL), flags(cluster, 1));
        cluster.reload(VoteSettings.nodes(4).lowest());
        assertEquals(Set.of(Flag.QUORATE, Flag.AUTO_TIE_BREAKER), flags(cluster, 1));
    }

    @Test
    void waitForAllIsReadAtTheStartOnly() {
        VoteCluster cluster = up(VoteSettings.nodes(3), 1);
        cluster.reload(VoteSettings.nodes(3).waitForAll());
        assertEquals(Set.of(), flags(cluster, 1));
        VoteSettings off = VoteSettings.nodes(2).twoNode();
        off.waitForAll = false;
        cluster.reload(off);
        assertEquals(Set.of(Flag.QUORATE, Flag.TWO_NODE, Flag.WAIT_FOR_ALL), flags(cluster, 1));
    }

    @Test
    void addingThirdNodeEndsImpliedWaitForAll() {
        VoteCluster cluster = up(VoteSettings.nodes(2).twoNode(), 1, 2);
        cluster.kill(2);
        assertEquals("1+", cluster.quorate());
        VoteCluster alone = up(VoteSettings.nodes(2).twoNode(), 1);
        alone.reload(VoteSettings.nodes(3));
        assertEquals("3 1 2", alone.numbers(1));
        alone.start(2);
        alone.ring(List.of(1, 2));
        assertTrue(alone.quorate().startsWith("1+"), alone::quorate);
    }

    /** A start refuses last_man_standing beside the tie breaker of an odd cluster; a reload leaves the votes alone. */
    @Test
    void conflictingFileLeavesVotesUnchanged() {
        VoteSettings settings = VoteSettings.nodes(4).lowest().lastManStanding();
        VoteCluster cluster = up(settings, 1);
        cluster.reload(VoteSettings.nodes(3).lowest().lastManStanding());
        assertEquals("4 1 3", cluster.numbers(1));
        assertEquals(Set.of(Flag.LAST_MAN_STANDING, Flag.AUTO_TIE_BREAKER), flags(cluster, 1));
        cluster.reload(VoteSettings.votes(2, 1, 1, 1, 1));
        assertEquals("6 2 4", cluster.numbers(1));
        assertEquals(Set.of(Flag.AUTO_TIE_BREAKER), flags(cluster, 1), "a node with two votes");
    }

    @Test
    void disabledLastManStandingDoesNotConflictWithDevice() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(3).lastManStanding());
        cluster.reload(VoteSettings.nodes(3).device(1L));
        assertEquals(CmapValue.unsigned8(0), cluster.keys(1).get("runtime.votequorum.qdevice_can_operate"));
        cluster.reload(VoteSettings.votes(2, 1, 1));
        cluster.reload(VoteSettings.nodes(3).device(1L));
        assertEquals(CmapValue.unsigned8(1), cluster.keys(1).get("runtime.votequorum.qdevice_can_operate"));
    }

    @Test
    void manualVotesLastUntilNextReload() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(3));
        cluster.node(1).calls.setExpectedVotes(5).join();
        cluster.deliverAll();
        assertEquals("5 3 3", cluster.numbers(2));
        cluster.reload(VoteSettings.nodes(3));
        assertEquals("3 3 2", cluster.numbers(2));
    }

    @Test
    void trackingKeepsHighestExpectedVotes() {
        VoteSettings settings = VoteSettings.nodes(3);
        settings.tracking = true;
        VoteCluster cluster = up(settings, 1);
        cluster.reload(VoteSettings.nodes(2));
        assertEquals("3 1 2", cluster.numbers(1));
        cluster.node(1).calls.setExpectedVotes(2).join();
        cluster.deliverAll();
        assertEquals("3 1 2", cluster.numbers(1));
    }

    /** Part of a cluster that may shrink is cut off, and its administrator reloads. */
    @Test
    void reloadWithDownscaleDoesNotMakeBothPartitionsQuorate() {
        VoteSettings settings = VoteSettings.nodes(7).expectedVotes(3);
        settings.allowDownscale = true;
        VoteCluster cluster = VoteCluster.allUp(settings);
        cluster.split("1,2,3/4,5,6,7");
        cluster.reload(settings);
        assertEquals("1- 2- 3- 4+ 5+ 6+ 7+", cluster.quorate());
    }

    /** Node 2 reports itself as quorate with five expected votes, but node 1's new value is delivered first. */
    @Test
    void outdatedReportDoesNotRestoreLowerExpectedVotes() {
        VoteCluster cluster = VoteCluster.allUp(VoteSettings.votes(2, 1, 1, 1));
        cluster.split("1,2/3,4");
        cluster.node(1).reload(VoteSettings.votes(2, 1, 3, 3));
        cluster.node(2).votequorum.announce();
        cluster.deliverAll();
        assertEquals("1- 2- 3- 4-", cluster.quorate());
        assertEquals("9 3 5", cluster.numbers(1));
    }
}
