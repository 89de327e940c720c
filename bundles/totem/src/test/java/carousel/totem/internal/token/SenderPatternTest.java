package carousel.totem.internal.token;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests rules Y-7 to Y-10 from the view of node 1. */
class SenderPatternTest {
    private final SenderPattern pattern = new SenderPattern(1);
    private long nowNanos;

    /** Records one message for each digit, which names its sender. */
    private void send(String senders, int intervalMillis) {
        senders.chars().forEach(digit -> {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(intervalMillis);
            pattern.sent(digit - '0', nowNanos);
        });
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            111,                 1, 1
            121,                 5, 1
            12121,               5, 2
            1231231,             5, 2
            1212131,             5, 1
            121312131,           5, 1
            121312131,           1, 0
            1231231,             1, 0
            1213121311111111111, 1, 1
            111111121111111211,  1, 1
            """)
    void namesTheLikelyNextSenderOrNoneUnderContention(String senders, int intervalMillis, int holder) {
        send(senders, intervalMillis);
        assertEquals(holder, pattern.nextHolder());
    }

    @ParameterizedTest
    @CsvSource({"11, 20, true", "11, 21, false", "1, 1, false", "121, 1, false", "112, 1, false"})
    void streamNeedsTwoOwnMessagesInQuickSuccession(String senders, int intervalMillis, boolean isStreaming) {
        send(senders, intervalMillis);
        assertEquals(isStreaming, pattern.isStreaming(nowNanos));
    }

    @Test
    void resetForgetsAMemberThatMayHaveLeft() {
        send("12121", 5);
        pattern.reset(nowNanos);
        assertEquals(1, pattern.nextHolder());
    }

    @Test
    void clockThatStepsBackDoesNotKeepTheTokenRotating() {
        send("2", 1);
        assertTrue(pattern.isBusy(nowNanos));
        assertFalse(pattern.isBusy(nowNanos - TimeUnit.HOURS.toNanos(1)));
    }
}
