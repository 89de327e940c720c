package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private final List<String> log = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Mailbox mailbox =
            new Mailbox(tasks::add, new ListenerBacklog(1 << 20), () -> log.add("drained"), () -> log.add("refused"));

    private void run() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private void post(String text) {
        mailbox.post(0, () -> log.add(text));
    }

    @Test
    void continuesAfterAnyListenerFailure() {
        mailbox.post(0, () -> {
            throw new AssertionError("as the test wants");
        });
        post("next");
        run();
        post("later");
        run();
        assertEquals(List.of("next", "drained", "later", "drained"), log);
        assertEquals(0, mailbox.queuedBytes());
    }

    @Test
    void countsOverheadOfShortMessages() {
        for (int i = 0; i < 100; i++) {
            post("m");
        }
        assertTrue(mailbox.queuedBytes() >= 100 * 200, mailbox.queuedBytes() + " bytes");
    }

    @Test
    void directCallKeepsOrder() {
        post("posted");
        assertFalse(mailbox.enter(), "something waits");
        run();
        assertTrue(mailbox.enter());
        post("posted during the call");
        run();
        log.add("end of the call");
        mailbox.leave();
        mailbox.close();
        assertFalse(mailbox.enter(), "closed");
        assertEquals(List.of("posted", "drained", "end of the call", "posted during the call", "drained"), log);
    }

    @Test
    void ignoresCallsAfterLastCall() {
        post("first");
        mailbox.postLast(() -> log.add("last"));
        post("late");
        mailbox.postLast(() -> log.add("too late"));
        run();
        assertEquals(List.of("first", "last", "drained"), log);
    }

    @Test
    void discardsReplacedCalls() {
        post("first");
        post("second");
        mailbox.replaceWith(() -> log.add("instead"));
        post("late");
        run();
        assertEquals(List.of("instead", "drained"), log);
        assertEquals(0, mailbox.queuedBytes());
    }

    @Test
    void closeDeliversQueuedCallsAndClearDiscardsThem() {
        post("first");
        mailbox.close();
        post("late");
        run();
        assertEquals(List.of("first", "drained"), log);
        Mailbox cleared = new Mailbox(tasks::add, new ListenerBacklog(1 << 20), () -> {}, () -> {});
        cleared.post(7, () -> log.add("never"));
        cleared.clear();
        run();
        assertEquals(List.of("first", "drained"), log);
        assertEquals(0, cleared.queuedBytes());
    }

    @Test
    void reportsRejectingExecutorOnce() {
        Mailbox rejecting = new Mailbox(
                task -> {
                    throw new RejectedExecutionException();
                },
                new ListenerBacklog(1 << 20),
                () -> log.add("drained"),
                () -> log.add("refused"));
        rejecting.post(7, () -> log.add("never"));
        rejecting.post(7, () -> log.add("never"));
        assertEquals(List.of("refused"), log);
        assertEquals(0, rejecting.queuedBytes());
    }

    @Test
    void batchContinuesAfterFailureAndStopsWhenCleared() {
        mailbox.post(0, 5, number -> {
            log.add("call " + number);
            if (number == 0) {
                throw new IllegalStateException("as the test wants");
            }
            mailbox.clear();
        });
        run();
        assertEquals(List.of("call 0", "call 1", "drained"), log);
        assertEquals(0, mailbox.queuedBytes());
    }
}
