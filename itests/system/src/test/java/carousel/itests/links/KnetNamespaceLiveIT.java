package carousel.itests.links;

import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.LinkPolicy;
import carousel.itests.fixture.Await;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests path MTUs and silent link failures between Carousel and a real libknet, over interfaces with an MTU of 1500.
 */
class KnetNamespaceLiveIT extends KnetPairFixture {
    private static final int LINKS = 3;
    private static final int MTU = 1500;
    private static final int DATA_MTU = 1446;
    private static final int DATA_MTU_IPV6 = 1426;
    /** aes256 and sha256. */
    private static final int DATA_MTU_ENCRYPTED = 1397;

    private static KnetNamespaces namespaces;

    @BeforeAll
    static void enterNamespaces() throws Exception {
        skipIfMissing(KnetNamespaces.missing());
        namespaces = new KnetNamespaces(LINKS, MTU);
        namespaces.enter(loop);
    }

    @AfterAll
    static void removeNamespaces() throws Exception {
        stopLoop(); // first, because its thread is in one of the namespaces
        if (namespaces != null) {
            namespaces.close();
        }
    }

    @Override
    KnetPair pair() {
        KnetPair pair = super.pair();
        pair.namespaces = namespaces;
        return pair;
    }

    private static void checkAroundFragmentBorders(KnetPair pair, int dataMtuBytes) throws Exception {
        pair.start().awaitUp();
        pair.awaitDataMtu(dataMtuBytes);
        for (int fragments : List.of(1, 2, 10, 45)) {
            for (int bytes = fragments * dataMtuBytes - 1; bytes <= fragments * dataMtuBytes + 1; bytes++) {
                pair.checkOursToLibknet(KnetMessages.noise(0, 2, bytes, bytes));
                pair.checkLibknetToOurs(KnetMessages.noise(0, 2, bytes, bytes));
            }
        }
        pair.checkOursToLibknet(KnetMessages.noise(0, 50, 1, 65_536));
        pair.checkLibknetToOurs(KnetMessages.noise(0, 50, 1, 65_536));
    }

    @Test
    void dataMtuAgreesWithoutEncryption() throws Exception {
        checkAroundFragmentBorders(pair(), DATA_MTU);
    }

    @Test
    void dataMtuAgreesOverIpv6() throws Exception {
        KnetPair pair = pair();
        pair.ipv6 = true;
        checkAroundFragmentBorders(pair, DATA_MTU_IPV6);
    }

    @Test
    void dataMtuAgreesWithEncryption() throws Exception {
        KnetPair pair = pair();
        pair.settings = pair.settings.withCrypto(new CryptoSettings("openssl", "aes256", "sha256", KnetPair.key(5)));
        checkAroundFragmentBorders(pair, DATA_MTU_ENCRYPTED);
    }

    @Test
    void silentLossOfALinkIsSurvived() throws Exception {
        KnetPair pair = pair();
        pair.links = LINKS;
        pair.policy = LinkPolicy.PASSIVE;
        pair.start().awaitUp();
        pair.awaitDataMtu(DATA_MTU);
        pair.awaitSequenceNumbersKnown();
        KnetFlow ours = KnetFlow.ofOurs(pair);
        KnetFlow libknet = KnetFlow.ofLibknet(pair);
        ours.checkNothingIsLostFromNowOn(true);
        int best = LINKS - 1;
        namespaces.cut(best);
        Await.until("the link is down on both sides", () -> !pair.isConnected(best));
        ours.checkNothingIsLostFromNowOn(true);
        libknet.checkNothingIsLostFromNowOn(true);
        Await.until(
                "the next best is in use",
                () -> pair.ours.status(KnetPair.LIBKNET, best - 1).active());
        namespaces.heal(best);
        pair.awaitUp();
        ours.checkNothingIsLostFromNowOn(false);
        libknet.checkNothingIsLostFromNowOn(false);
        Await.until(
                "the best is in use again",
                () -> pair.ours.status(KnetPair.LIBKNET, best).active());
        ours.end(ours.position());
        libknet.end(libknet.position());
    }
}
