package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.knet.PeerKind;
import carousel.totem.internal.failover.LeaseNode.Pong;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule of totem-protocol 25 for the node that makes promises. */
class GiverRulesTest {
    private final LeaseNode node = LeaseNode.inRing(3);

    @Test
    void O1_promiseNamesTheUnbrokenRunOfRingsWithThePeer() {
        node.commit(14, 1, 2);
        node.commit(18, 1, 2, 3);

        assertEquals(new Pong(Pong.SETTLED, 4583, 10, 18), node.answer(2));
        assertEquals(new Pong(Pong.SETTLED, 4583, 18, 18), node.answer(3));
    }

    @Test
    void O1_promisesOnlyToMembersOfTheLastCommittedRing() {
        node.commit(14, 1, 2);

        assertEquals(0, node.answer(3).millis());
        assertEquals(0, node.answer(4).millis());
    }

    @Test
    void O1_promisesNothingToAFailedNodeOrAfterItsOwnStop() {
        node.failed.add(3);
        assertEquals(new Pong(Pong.SETTLED, 0, 0, 0), node.answer(3));

        node.context.running = false;
        assertEquals(0, node.answer(2).millis());
    }

    @ParameterizedTest
    @CsvSource({"1000, 3583", "5000, 0"})
    void O1_peersSilenceShortensThePromise(long silenceMillis, int promisedMillis) {
        node.silenceMillis = silenceMillis;

        assertEquals(promisedMillis, node.answer(3).millis());
        assertEquals(promisedMillis, node.waitMillis(1, 2));
    }

    @Test
    void O1_shorterPromiseDoesNotReplaceALongerOne() {
        node.answer(3);
        node.silenceMillis = 1000;

        node.answer(3);

        assertEquals(4583, node.waitMillis(1, 2));
    }

    @Test
    void O1_promiseOutlivesARingWithoutItsHolder() {
        node.answer(3);

        node.install(14, 1);

        assertEquals(4583, node.waitMillis(1, 2));
    }

    @Test
    void O4_ringWithAMajorityWaitsForThePromisesToAllNodesOutsideIt() {
        LeaseNode one = LeaseNode.inRing(5);
        one.answer(5);
        one.loop.sleepMillis(1000);
        one.answer(4);

        assertEquals(4583, one.waitMillis(1, 2, 3));
        assertEquals(3583, one.waitMillis(1, 2, 4));
        assertEquals(0, one.waitMillis(1, 4, 5));
        assertEquals(0, one.waitMillis(1, 2));
    }

    @Test
    void O5_newProcessWaitsForThePromisesThatItMayHaveForgotten() {
        LeaseNode restarted = new LeaseNode(3);
        restarted.loop.sleepMillis(1000);
        restarted.read(2, 0, new Pong(Pong.SETTLED, 0, 0, 0));

        assertEquals(3583, restarted.waitMillis(1, 2));
        assertEquals(0, restarted.waitMillis(1, 2, 3));
    }

    @Test
    void O5_pongsShowTheWaitAndAReloadDoesNotStartItAgain() {
        LeaseNode restarted = new LeaseNode(3);
        restarted.loop.sleepMillis(4583);
        assertEquals(0, restarted.answer(2).flags());

        restarted.loop.sleepMillis(1);
        assertEquals(Pong.SETTLED, restarted.answer(2).flags());
        restarted.configure(10_000);
        assertEquals(0, restarted.waitMillis(1, 2));
    }

    @Test
    void O5_onlyAMajorityOfSettledMembersOfTheRingLiftsTheWait() {
        LeaseNode restarted = new LeaseNode(5);
        IntStream.of(2, 3, 5).forEach(id -> restarted.read(id, 0, new Pong(Pong.SETTLED, 0, 0, 0)));
        assertEquals(4583, restarted.waitMillis(1, 2, 3, 4));
        assertEquals(0, restarted.waitMillis(1, 2, 3, 5));

        restarted.read(5, 0, new Pong(0, 0, 0, 0));
        assertEquals(4583, restarted.waitMillis(1, 2, 3, 5));
    }

    @Test
    void O5_answerToAPingOfThePreviousProcessSettlesNoPeer() {
        LeaseNode restarted = new LeaseNode(5);

        IntStream.of(2, 3, 4).forEach(id -> restarted.read(id, 1, new Pong(Pong.SETTLED, 0, 0, 0)));

        assertEquals(4583, restarted.waitMillis(1, 2, 3, 4));
    }

    @ParameterizedTest
    @CsvSource({"COROSYNC, 0", "UNKNOWN, 4583"})
    void O5_onlyAPeerThatIsKnownToMakeNoPromisesHasForgottenNone(PeerKind kind, long waitMillis) {
        LeaseNode restarted = new LeaseNode(5);

        IntStream.of(2, 3, 4).forEach(id -> restarted.kinds.put(id, kind));

        assertEquals(waitMillis, restarted.waitMillis(1, 2, 3, 4));
    }

    @Test
    void O5_releaseLiftsTheWaitOnlyAfterACommonRing() {
        LeaseNode restarted = new LeaseNode(3);
        restarted.keeper.released(3, 10);
        assertEquals(4583, restarted.waitMillis(1, 2));

        restarted.install(10, 1, 2, 3);
        restarted.keeper.released(3, 10);
        assertEquals(0, restarted.waitMillis(1, 2));
    }

    @Test
    void O6_releaseCountsOnlyIfItCoversTheLastCommonRing() {
        node.answer(3);

        node.keeper.released(3, 9);
        assertEquals(List.of(4583L, 0), List.of(node.waitMillis(1, 2), node.releases));
        node.keeper.released(3, 10);
        node.keeper.released(3, 10);
        assertEquals(List.of(0L, 1), List.of(node.waitMillis(1, 2), node.releases));
    }

    @Test
    void O6_releaseLastsUntilTheNextCommonRing() {
        node.keeper.released(3, 10);
        assertEquals(0, node.answer(3).millis());

        node.commit(14, 1, 2, 3);

        assertEquals(4583, node.answer(3).millis());
        assertEquals(4583, node.waitMillis(1, 2));
    }

    @Test
    void O8_promisesAreKeptWhenTheLeaseIsTurnedOff() {
        node.answer(3);

        node.configure(0);
        node.keeper.settingsChanged();

        assertEquals(4583, node.waitMillis(1, 2));
    }

    @Test
    void O13_pongNamesTheLastInstalledRingWithAMajorityAndWithoutThePeer() {
        node.install(14, 1, 2);
        node.commit(18, 1, 2);
        node.install(22, 1);
        node.install(26, 1, 2, 3);

        assertEquals(new Pong(Pong.SETTLED | Pong.LEFT_OUT, 4583, 19, 26), node.answer(3));
        assertEquals(new Pong(Pong.SETTLED, 4583, 26, 26), node.answer(2));
    }

    @Test
    void O13_pongWithoutAPromiseAlsoNamesThatRing() {
        node.install(14, 1, 2);

        assertEquals(new Pong(Pong.SETTLED | Pong.LEFT_OUT, 0, 15, 0), node.answer(3));
    }

    @Test
    void O13_ringThatWasOnlyCommittedProvesNoAbsence() {
        node.install(14, 1, 2);
        node.install(18, 1, 2, 3);

        node.commit(22, 1, 2);
        node.commit(26, 1, 2, 3);

        assertEquals(new Pong(Pong.SETTLED, 4583, 26, 26), node.answer(3));
    }

    @ParameterizedTest
    @CsvSource({"1000, 3583", "3000, 0"})
    void O14_newProcessOfAPeerWithShorterTimesCountsAsNewForThisNodesPromise(long evictionMillis, long waitMillis) {
        node.note(2, 10, true, evictionMillis, 1);
        node.loop.sleepMillis(5000);
        assertEquals(0, node.waitMillis(1, 2));

        node.note(2, 10, true, evictionMillis, 2);
        node.loop.sleepMillis(1000);

        assertEquals(waitMillis, node.waitMillis(1, 2));
    }

    /** Leaves this node alone in ring 14, and lets node 3 lose contact with the majority of a ring. */
    private void isolate(long peerRing) {
        node.install(14, 1);
        node.note(3, peerRing, false, 3000, 1);
    }

    @Test
    void O15_promiseFromOutsideDelaysARingWithoutItsHolder() {
        isolate(12);

        assertEquals(new Pong(Pong.SETTLED, -4583, 10, 12), node.answer(3));
        node.silenceMillis = 1000;
        node.answer(3);
        assertEquals(List.of(4583L, 0L), List.of(node.waitMillis(1, 2), node.waitMillis(1, 3)));
        node.loop.sleepMillis(2000);
        node.answer(3);
        assertEquals(3583, node.waitMillis(1, 2));
    }

    @ParameterizedTest
    @CsvSource({"9, 0", "10, -4583"})
    void O15_promiseFromOutsideCoversNoRingBeforeTheLastOneWithAMajority(long peerRing, int millis) {
        isolate(peerRing);

        assertEquals(millis, node.answer(3).millis());
    }

    @Test
    void O15_memberOfTheSameRingKeepsItsOrdinaryPromise() {
        LeaseNode ofFive = LeaseNode.inRing(5);
        ofFive.commit(14, 1, 2);
        ofFive.note(2, 10, false, 3000, 1);

        assertEquals(new Pong(Pong.SETTLED, 4583, 10, 14), ofFive.answer(2));
    }

    @Test
    void O15_memberOfAMajorityPromisesNothingFromOutside() {
        isolate(20);
        node.commit(18, 1, 2);

        assertEquals(0, node.answer(3).millis());
    }

    @Test
    void O15_silentOrFailedPeerAndOneWithAMajorityGetNoPromiseFromOutside() {
        isolate(12);
        node.note(2, 12, true, 3000, 1);
        assertEquals(0, node.answer(2).millis());

        node.silenceMillis = 5000;
        assertEquals(0, node.answer(3).millis());

        node.silenceMillis = 0;
        node.failed.add(3);
        assertEquals(-4583, node.answer(3).millis());
        node.isOperational = false;
        assertEquals(0, node.answer(3).millis());
    }

    @ParameterizedTest
    @CsvSource({"12, 16", "16, 12"})
    void O15_releaseMustCoverTheWholeRange(long firstPeerRing, long secondPeerRing) {
        isolate(firstPeerRing);
        node.keeper.released(3, 10);
        node.answer(3);
        node.note(3, secondPeerRing, false, 3000, 1);
        node.answer(3);

        node.keeper.released(3, 15);
        assertEquals(4583, node.waitMillis(1, 2));
        node.keeper.released(3, 16);
        assertEquals(List.of(0L, 2), List.of(node.waitMillis(1, 2), node.releases));
    }

    @Test
    void O20_anotherProcessNeitherReleasesNorEndsThePromises() {
        node.keeper.noteRead(3, 7, 10, false);
        node.answer(3);
        node.keeper.noteRead(3, 8, 414, true);
        node.keeper.released(3, 414);
        assertEquals(4583, node.waitMillis(1, 2));
        assertEquals(4583, node.answer(3).millis());
        node.keeper.noteRead(3, 7, 14, true);
        assertEquals(0, node.waitMillis(1, 2));
    }

    @Test
    void O20_newHolderReleasesOnlyItsOwnPromises() {
        node.keeper.noteRead(3, 7, 10, false);
        node.answer(3);
        node.install(418, 1, 2, 3);
        node.keeper.noteRead(3, 8, 418, false);
        node.loop.sleepMillis(1000);
        node.answer(3);
        node.keeper.released(3, 418);
        assertEquals(3583, node.waitMillis(1, 2));
    }

    @Test
    void O20_processThatFollowsACleanLeaveReleasesEverything() {
        node.keeper.noteRead(3, 7, 10, false);
        node.answer(3);
        node.keeper.released(3, 10);
        node.install(18, 1, 2, 3);
        node.keeper.noteRead(3, 7, 10, false);
        node.keeper.noteRead(3, 8, 18, false);
        node.answer(3);
        node.keeper.released(3, 18);
        assertEquals(0, node.waitMillis(1, 2));
    }
}
