package carousel.service.sam.internal.singleton.token;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.RingId;
import carousel.itest.doubles.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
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
                epochMillis += 1000;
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
        assertEquals((1L << 61) + 5001, tokens.nextRevision());
    }

    @Test
    void noTokenFollowsTheHighestOneThatAllReleasesAccept() {
        assertTrue(new FencingTokens(new AtomicLong(FencingTokens.MAX_TOKEN), 0, () -> 0).isExhausted());
    }

    @Test
    void tokensAreExhaustedWhenNoHigherDoubleIsAccepted() {
        FencingTokens tokens = new FencingTokens(new AtomicLong(FencingTokens.MAX_TOKEN - 512), 0, () -> 0);

        assertFalse(tokens.isExhausted());
        assertEquals(FencingTokens.MAX_TOKEN, tokens.next());
        assertTrue(new FencingTokens(new AtomicLong(FencingTokens.MAX_TOKEN - 1), 0, () -> 0).isExhausted());
    }

    @Test
    void eachTokenIsAnExactDoubleAboveAllEarlierOnes() {
        for (int seed : Seeds.range(1, 2000)) {
            Random random = new Random(seed);
            AtomicLong clockMillis = new AtomicLong(NOW_MILLIS);
            long last = random.nextBoolean() ? 0 : ofAnyMagnitude(random, 61);
            FencingTokens tokens = new FencingTokens(new AtomicLong(), last, clockMillis::get);
            for (int step = 0; step < 50; step++) {
                switch (random.nextInt(16)) {
                    case 0 -> clockMillis.set(ofAnyMagnitude(random, 45) - HOUR_MILLIS);
                    case 1 -> clockMillis.addAndGet(random.nextInt(2000));
                    case 2 -> tokens.observeRing(new RingId(1, ofAnyMagnitude(random, 40)));
                    case 3 -> last = tokens.nextRevision();
                    case 4 -> { // A node of an earlier release issues any higher number.
                        last = tokens.highest() + 1 + random.nextInt(1024);
                        tokens.observe(last);
                    }
                    case 5 -> tokens = new FencingTokens(new AtomicLong(), last, clockMillis::get);
                    case 6 -> {
                        if (random.nextInt(10) == 0) {
                            tokens.observe(FencingTokens.afterRestoreAt(clockMillis.get()));
                        }
                    }
                    default -> {
                        long token = tokens.next();
                        String context = "seed " + seed + ": " + token + " after " + last;
                        assertTrue((double) token > (double) last, context);
                        assertEquals(token, (long) (double) token, context);
                        assertEquals(token, tokens.highest(), context);
                        last = token;
                    }
                }
            }
        }
    }

    private static long ofAnyMagnitude(Random random, int maxBits) {
        return random.nextLong(1L << (maxBits - random.nextInt(24)));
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
