package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.service.notify.internal.DeliveryException.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

@Timeout(60)
class DeliveryQueueTest {
    private static final LocalNode LOCAL = new LocalNode("one", 1);
    private static final DeliveryQueue.Timing QUICK = new DeliveryQueue.Timing(1, 2, 0);

    private final LinkedBlockingQueue<Long> accepted = new LinkedBlockingQueue<>();
    private final LinkedBlockingQueue<SubstituteLoggingEvent> logged = new LinkedBlockingQueue<>();
    private final Logger log = new EventRecordingLogger(new SubstituteLogger("NOTIFY", logged, false), logged);

    private DeliveryQueue outbox(NotificationReceiver receiver) {
        return new DeliveryQueue("test", receiver, new AtomicLong()::incrementAndGet, QUICK, log);
    }

    /** Holds the outbox's lock, so that the first attempt finds all events queued. */
    private static void add(DeliveryQueue outbox, int count) {
        synchronized (outbox) {
            for (int i = 0; i < count; i++) {
                outbox.add(new ClusterEvent.Link(LOCAL, 2, 0, true), Instant.EPOCH);
            }
        }
    }

    private List<Long> awaitAccepted(int count) throws InterruptedException {
        List<Long> sequences = new ArrayList<>();
        while (sequences.size() < count) {
            sequences.add(accepted.take());
        }
        return sequences;
    }

    private String awaitLine(String prefix) throws InterruptedException {
        while (true) {
            SubstituteLoggingEvent event = logged.take();
            String line = MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray());
            if (line.startsWith(prefix)) {
                return line;
            }
        }
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void successorDeliversTheBacklogIncludingAnInterruptedEvent() throws InterruptedException {
        Semaphore sending = new Semaphore(0);
        DeliveryQueue previous = outbox(_ -> {
            sending.release();
            new Semaphore(0).acquire();
        });
        add(previous, 3);
        sending.acquire();

        try (DeliveryQueue next = outbox(notification -> accepted.add(notification.sequence()))) {
            next.takeOver(previous.handOver());
            assertEquals(range(1, 3), awaitAccepted(3));
        }
    }

    /** The test holds the outbox's lock, so no event can be delivered before the wait has begun. */
    @Test
    void stopWaitsForTheEventsOfAWorkingReceiver() {
        try (DeliveryQueue outbox = outbox(notification -> accepted.add(notification.sequence()))) {
            synchronized (outbox) {
                add(outbox, 3);
                outbox.awaitDelivery(System.nanoTime() + TimeUnit.DAYS.toNanos(1));
                assertEquals(range(1, 3), List.copyOf(accepted));
            }
        }
    }

    @Test
    void stopDoesNotWaitForAFailingReceiver() throws InterruptedException {
        try (DeliveryQueue outbox = outbox(_ -> {
            throw new DeliveryException(Kind.UNAVAILABLE, "down");
        })) {
            add(outbox, 3);
            outbox.awaitDelivery(System.nanoTime() + TimeUnit.DAYS.toNanos(1));
        }
        assertEquals("Dropped 3 events for test because notifications are stopping.", awaitLine("Dropped"));
    }

    @Test
    void stopGivesUpOnAHangingReceiverAtTheDeadline() throws InterruptedException {
        try (DeliveryQueue outbox = outbox(_ -> new Semaphore(0).acquire())) {
            add(outbox, 3);
            outbox.awaitDelivery(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertEquals("Dropped 3 events for test because notifications are stopping.", awaitLine("Dropped"));
    }

    /** The receiver recovers during a backoff, that is, just before an attempt for the oldest event. */
    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "FAILED", "TIMED_OUT"})
    void receiverThatWasDownGetsAllEventsInOrder(Kind kind) throws InterruptedException {
        AtomicInteger retries = new AtomicInteger();
        try (DeliveryQueue outbox = outbox(notification -> {
            if (notification.sequence() == 1) {
                retries.incrementAndGet();
            }
            if (retries.get() < 20) {
                throw new DeliveryException(kind, "down");
            }
            accepted.add(notification.sequence());
        })) {
            add(outbox, 40);
            assertEquals(range(1, 40), awaitAccepted(40));
        }
    }

    @Test
    void losesNothingIfTheReceiverRecoversAtALaterEvent() throws InterruptedException {
        AtomicInteger attempts = new AtomicInteger();
        try (DeliveryQueue outbox = outbox(notification -> {
            if (attempts.incrementAndGet() < 3) {
                throw new DeliveryException(Kind.FAILED, "down");
            }
            accepted.add(notification.sequence());
        })) {
            add(outbox, 4);
            assertEquals(List.of(3L, 1L, 2L, 4L), awaitAccepted(4));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTED", "FAILED", "TIMED_OUT"})
    void badEventIsDroppedAndLogged(Kind kind) throws InterruptedException {
        try (DeliveryQueue outbox = outbox(notification -> {
            if (notification.sequence() == 2) {
                throw new DeliveryException(kind, "bad");
            }
            accepted.add(notification.sequence());
        })) {
            add(outbox, 5);
            assertEquals(List.of(1L, 3L, 4L, 5L), awaitAccepted(4));
            assertEquals(
                    "Dropped event 2 (one[1] link 0 to node 2 is now operational) for test: bad.",
                    awaitLine("Dropped"));
        }
    }

    @Test
    void longRunOfBadEventsDoesNotBlockLaterOnes() throws InterruptedException {
        try (DeliveryQueue outbox = outbox(notification -> {
            if (notification.sequence() <= 100) {
                throw new DeliveryException(Kind.FAILED, "bad");
            }
            accepted.add(notification.sequence());
        })) {
            add(outbox, 103);
            assertEquals(range(101, 103), awaitAccepted(3));
        }
    }

    @Test
    void survivesAnUnexpectedExceptionWithoutLoggingItsMessage() throws InterruptedException {
        CountDownLatch failures = new CountDownLatch(1);
        NotificationReceiver receiver = notification -> {
            if (notification.sequence() == 1) {
                failures.countDown();
                throw new IllegalArgumentException("https://example.org/S3CRET");
            }
            accepted.add(notification.sequence());
        };
        try (DeliveryQueue outbox = outbox(receiver)) {
            add(outbox, 1);
            failures.await();
            add(outbox, 1);
            assertEquals(List.of(2L), awaitAccepted(1));
            assertFalse(awaitLine("Dropped event 1").contains("S3CRET"));
        }
    }

    @Test
    void dropsOldestEventsWhenFull() throws InterruptedException {
        CountDownLatch isFull = new CountDownLatch(1);
        CountDownLatch isBusy = new CountDownLatch(1);
        try (DeliveryQueue outbox = outbox(notification -> {
            isBusy.countDown();
            isFull.await();
            accepted.add(notification.sequence());
        })) {
            add(outbox, 1);
            isBusy.await();
            add(outbox, NotificationBacklog.MAX_EVENTS + 5);
            awaitLine("test has a backlog of 10000 events");
            isFull.countDown();
            assertEquals(List.of(1L), awaitAccepted(1));
            assertEquals(range(7, NotificationBacklog.MAX_EVENTS + 6), awaitAccepted(NotificationBacklog.MAX_EVENTS));
        }
    }
}
