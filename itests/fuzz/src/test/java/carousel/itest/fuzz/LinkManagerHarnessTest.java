package carousel.itest.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.knet.DropReason;
import org.junit.jupiter.api.Test;

/** Tests the harness: valid and invalid packets reach the link manager, and a disconnected honest peer is detected. */
class LinkManagerHarnessTest {
    @Test
    void attackersReachTheLinkManager() {
        try (LinkManagerHarness victim = LinkManagerHarness.unencrypted()) {
            victim.attack(
                    LinkManagerHarness.TWO_LINKS,
                    1,
                    LinkManagerHarness.data(LinkManagerHarness.TWO_LINKS, 1, 0, 1, 0, new byte[5]));
            victim.attack(
                    LinkManagerHarness.DYNAMIC,
                    0,
                    LinkManagerHarness.data(LinkManagerHarness.DYNAMIC, 1, 0, 1, 0, new byte[5]));
            assertEquals(2, victim.deliveredCount());
            victim.attack(
                    LinkManagerHarness.TWO_LINKS,
                    0,
                    LinkManagerHarness.data(LinkManagerHarness.TWO_LINKS, 2, 9, 1, 0, new byte[5]));
            assertEquals(1, victim.knet().statistics().dropped(DropReason.UNDECODABLE));
            victim.check();
        }
    }

    @Test
    void encryptedPacketsReachTheLinkManager() {
        try (LinkManagerHarness victim = SealedTarget.encryptedVictim()) {
            byte[] plain = LinkManagerHarness.data(LinkManagerHarness.TWO_LINKS, 1, 0, 1, 0, new byte[5]);
            victim.attack(LinkManagerHarness.TWO_LINKS, 0, Keys.seal(2, plain));
            assertEquals(1, victim.deliveredCount());
            victim.attack(LinkManagerHarness.TWO_LINKS, 0, plain);
            assertEquals(1, victim.knet().statistics().dropped(DropReason.NOT_AUTHENTIC));
            victim.check();
        }
    }

    @Test
    void detectsDisconnectedHonestPeer() {
        try (LinkManagerHarness victim = LinkManagerHarness.unencrypted()) {
            victim.knet().setLinkEnabled(LinkManagerHarness.HONEST, 0, false);
            assertThrows(Violation.class, victim::check);
        }
    }

    @Test
    void detectsEarlierMessageOfHonestPeer() {
        try (LinkManagerHarness victim = LinkManagerHarness.unencrypted()) {
            victim.attack(
                    LinkManagerHarness.HONEST,
                    0,
                    LinkManagerHarness.data(LinkManagerHarness.HONEST, 1, 0, 1, 0, new byte[5]));
            assertThrows(Violation.class, victim::check);
        }
    }
}
