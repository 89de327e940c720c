package carousel.service.sam.internal.singleton;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.RingId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tokens of supervisors that have never met, and the file of the highest token. */
class FencingTokensTest {
    private static final long NOW_MILLIS = 1_800_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000;

    private static long firstToken(long sequence, long epochMillis) {
        FencingTokens tokens = new FencingTokens(new AtomicLong(), 0, () -> epochMillis);
        tokens.observeRing(new RingId(1, sequence));
        return tokens.next();
    }

    @Test
    void ordinaryRingsKeepTheReleasedLayout() {
        assertEquals((1000L << 32) + NOW_MILLIS / 1000 + 1, firstToken(1000, NOW_MILLIS));
    }

    @Test
    void tokensRiseWithAnySequenceNumberAndStayReadable() {
        long epochMillis = NOW_MILLIS;
        long last = 0;
        for (int bit = 3; bit <= 64; bit++) {
            long power = bit == 64 ? 0 : 1L << bit;
            for (long sequence : bit == 64 ? List.of(-1L) : List.of(power - 1, power, power + 4)) {
                epochMillis += 10;
                long token = firstToken(sequence, epochMillis);
                assertTrue(token > last && token < FencingTokens.MAX_TOKEN, sequence + " has the token " + token);
                last = token;
            }
        }
    }

    @Test
    void newRingOutweighsAClockThatIsBehind() {
        assertTrue(firstToken((1L << 29) - 1, 0) > firstToken((1L << 29) - 2, Long.MAX_VALUE));
        assertTrue(firstToken(1L << 29, -1) > firstToken((1L << 29) - 1, Long.MAX_VALUE));
        assertTrue(firstToken((1L << 32) + 1, NOW_MILLIS - 4 * HOUR_MILLIS) > firstToken(1L << 32, NOW_MILLIS));
    }

    @Test
    void tokensOfOneRingLeaveItsSequenceNumberIntact() {
        FencingTokens tokens = new FencingTokens(new AtomicLong(), 0, () -> NOW_MILLIS);
        tokens.observeRing(new RingId(1, 1000));

        assertEquals(tokens.next() + 1, tokens.next());
    }

    @Test
    void tokenAfterARestartExceedsTheStoredOne() {
        long stored = (1L << 61) + 5;

        assertTrue(new FencingTokens(new AtomicLong(), stored, () -> 0).next() > stored);
    }

    @Test
    void firstLargeTokenMustBeStoredAndItsSuccessorFollowsTheMilliseconds() {
        FencingTokens tokens = new FencingTokens(new AtomicLong(1L << 61), 0, () -> 5000);

        assertFalse(tokens.isDurable(1L << 61));
        assertEquals((1L << 61) + 5001, tokens.next());
    }

    @Test
    void noTokenFollowsTheHighestOneThatAllReleasesAccept() {
        assertTrue(new FencingTokens(new AtomicLong(FencingTokens.MAX_TOKEN), 0, () -> 0).isExhausted());
    }

    @Test
    void fileKeepsATokenAndRejectsDamage(@TempDir Path directory) throws IOException {
        TokenFile file = new TokenFile(directory);
        assertEquals(0, file.read());
        file.write(FencingTokens.MAX_TOKEN).join();
        assertEquals(FencingTokens.MAX_TOKEN, file.read());
        for (String damaged : List.of("", "-1", "x", Long.toString(Long.MAX_VALUE))) {
            Files.writeString(directory.resolve(".fencing-token"), damaged);
            assertThrows(IOException.class, file::read);
        }
    }
}
