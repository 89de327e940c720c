package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Refusals that come when the last link is down already. */
class EndOfProcessTest {
    private final EndOfProcess end = new EndOfProcess();

    /** Which of ten heartbeats, each behind a refusal, say that the process has ended. */
    private List<Integer> verdicts() {
        return IntStream.rangeClosed(1, 10)
                .filter(heartbeat -> {
                    end.portClosedLate(0);
                    return end.countHeartbeat();
                })
                .boxed()
                .toList();
    }

    @Test
    void refusalRightBehindTheLinkCountsOnce() {
        end.linkWentDown(0);
        end.reachabilityChanged(false);
        end.countHeartbeat();
        assertEquals(List.of(3), verdicts());
    }

    @Test
    void refusalMuchLaterDoesNot() {
        end.linkWentDown(0);
        end.reachabilityChanged(false);
        IntStream.range(0, 3).forEach(heartbeat -> end.countHeartbeat());
        assertEquals(List.of(), verdicts());
    }

    @Test
    void peerThatWasHeardSinceLives() {
        end.linkWentDown(0);
        end.reachabilityChanged(false);
        end.heard();
        assertEquals(List.of(), verdicts());
    }
}
