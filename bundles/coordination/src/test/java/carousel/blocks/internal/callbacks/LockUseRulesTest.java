package carousel.blocks.internal.callbacks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.callbacks.LockUse.Grant;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a leaving member waits for the work under a lock. The test's own thread closes the member. */
class LockUseRulesTest {
    private static final Grant GRANT = new Grant("jobs", 7);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    /** The timers that have not been cancelled, by their delay. */
    private final Map<Duration, Runnable> timers = new HashMap<>();

    private final Callbacks callbacks = new Callbacks(Runnable::run, null, (delay, task) -> {
        timers.put(delay, task);
        return () -> timers.remove(delay);
    });
    private final LockUse use = new LockUse("jobs", callbacks);
    private final ExecutorService worker = Executors.newSingleThreadExecutor();
    private boolean isExclusive = true;

    @BeforeEach
    void grant() {
        use.granted(GRANT, () -> isExclusive);
    }

    @AfterEach
    void stopWorker() {
        onWorker(LockUse::endWaiting);
        worker.shutdown();
    }

    /** Runs a step on a thread that stays alive afterwards. */
    private void onWorker(Runnable step) {
        CompletableFuture.runAsync(step, worker).join();
    }

    private void claimOnAThreadThatExits() throws InterruptedException {
        Thread thread = new Thread(use::claim);
        thread.start();
        thread.join();
    }

    private boolean closeWaits() {
        use.call().finishIfIdle();
        return !use.call().finished().isDone();
    }

    @Test
    void workIsNotProtectedBeforeItsGrant() {
        assertFalse(new LockUse("jobs", callbacks).isProtected());
    }

    @Test
    void protectionEndsWhenTheGroupNoLongerKeepsTheLock() {
        assertTrue(use.isProtected());
        isExclusive = false;
        assertFalse(use.isProtected());
    }

    @Test
    void endOfTheWorkEndsItsProtectionAndTheWait() {
        use.end();

        assertFalse(use.isProtected());
        assertFalse(closeWaits());
    }

    @Test
    void newExpiryReplacesThePreviousOne() {
        use.expireAfter(MINUTE);
        use.expireAfter(HOUR);
        assertEquals(Set.of(HOUR), timers.keySet());
        assertTrue(use.isProtected());

        Objects.requireNonNull(timers.get(HOUR)).run();
        assertFalse(use.isProtected());
    }

    @Test
    void endOfTheWorkCancelsItsExpiry() {
        use.expireAfter(MINUTE);
        use.end();

        assertEquals(Set.of(), timers.keySet());
    }

    @Test
    void closeWaitsForAGrantWhoseThreadIsUnknown() {
        assertTrue(closeWaits());
    }

    @Test
    void closeWaitsForAnotherThreadThatHoldsTheLock() {
        use.bindToThread();
        onWorker(use::claim);

        assertTrue(closeWaits());
        assertTrue(use.isProtected());
    }

    @Test
    void closeDoesNotWaitForItsOwnThread() {
        use.claim();
        use.touch();

        assertFalse(closeWaits());
    }

    @Test
    void closeWaitsIfItsThreadHasPassedTheHandleOn() {
        use.claim();
        onWorker(use::touch);

        assertTrue(closeWaits());
    }

    @Test
    void closeWaitsIfASecondThreadHasReceivedTheGrant() {
        use.claim();
        onWorker(use::claim);

        assertTrue(closeWaits());
    }

    @Test
    void grantThatIsBoundToAThreadIsNotSharedWithAnother() {
        use.bindToThread();
        use.claim();
        onWorker(use::claim);

        assertFalse(closeWaits());
    }

    @Test
    void closeWaitsAfterTheExitOfAThreadThatMayHavePassedTheHandleOn() throws InterruptedException {
        claimOnAThreadThatExits();

        assertTrue(closeWaits());
    }

    @Test
    void closeDoesNotWaitAfterTheExitOfTheOnlyThreadThatCouldRelease() throws InterruptedException {
        use.bindToThread();
        claimOnAThreadThatExits();

        assertFalse(closeWaits());
    }

    @ParameterizedTest
    @CsvSource({"jobs, 7, false", "jobs, 8, true", "mail, 7, true"})
    void closeWaitsForABlockedHolderUnlessItsOwnGrantBlocksIt(String lock, long fencingToken, boolean waits) {
        onWorker(use::claim);
        onWorker(() -> LockUse.beginWaiting(() -> new Grant(lock, fencingToken)));

        assertEquals(waits, closeWaits());
    }

    @Test
    void closeWaitsForAHolderThatIsNoLongerBlocked() {
        onWorker(use::claim);
        onWorker(() -> LockUse.beginWaiting(() -> GRANT));
        onWorker(LockUse::endWaiting);

        assertTrue(closeWaits());
    }
}
