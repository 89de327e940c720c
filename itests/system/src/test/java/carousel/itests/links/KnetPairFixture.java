package carousel.itests.links;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.loop.internal.NodeEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Runs one event loop for a test class, and closes the pairs of each test. Skips the class if libknet is missing. */
abstract class KnetPairFixture {
    static NodeEventLoop loop;

    /** The pairs that the current test has created. */
    final List<KnetPair> pairs = new ArrayList<>();

    @BeforeAll
    static void startLoop() throws Exception {
        skipIfMissing(LibknetPeer.missing());
        loop = new NodeEventLoop();
    }

    @AfterAll
    static void stopLoop() {
        if (loop != null) {
            loop.close();
            loop = null;
        }
    }

    @AfterEach
    void closePairs() {
        pairs.forEach(KnetPair::close);
    }

    static void skipIfMissing(Optional<String> missing) {
        assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
    }

    /** Creates a pair that is not started yet. */
    KnetPair pair() {
        KnetPair pair = new KnetPair(loop);
        pairs.add(pair);
        return pair;
    }
}
