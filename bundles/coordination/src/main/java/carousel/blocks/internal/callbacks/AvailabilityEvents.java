package carousel.blocks.internal.callbacks;

import carousel.blocks.AvailabilityListener;
import carousel.blocks.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Passes a member's availability to listeners, each with its own queue. Thread-safe; no method blocks. */
public final class AvailabilityEvents {
    /** A listener that is this far behind skips pairs of events, which leaves the others alternating. */
    private static final int MAX_QUEUED_EVENTS = 64;

    private final Callbacks callbacks;

    // All guarded by this.
    private final List<Registration> registrations = new ArrayList<>();
    private boolean isAvailable;

    public AvailabilityEvents(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    public synchronized boolean isAvailable() {
        return isAvailable;
    }

    public synchronized void set(boolean available) {
        if (available != isAvailable) {
            isAvailable = available;
            registrations.forEach(registration -> registration.enqueue(available));
        }
    }

    public synchronized Subscription subscribe(AvailabilityListener listener) {
        Registration registration = new Registration(listener);
        registrations.add(registration);
        registration.enqueue(isAvailable);
        return registration;
    }

    private final class Registration implements Subscription {
        private final AvailabilityListener listener;
        private final Executor calls = callbacks.newApplicationQueue();

        // Guarded by the monitor of AvailabilityEvents.
        private int queued;
        private boolean hasSkippedOne;

        Registration(AvailabilityListener listener) {
            this.listener = listener;
        }

        void enqueue(boolean available) {
            if (hasSkippedOne || queued >= MAX_QUEUED_EVENTS) {
                hasSkippedOne = !hasSkippedOne;
                return;
            }
            queued++;
            calls.execute(() -> {
                if (dequeue()) {
                    callbacks.callListener("availability listener", () -> listener.availabilityChanged(available));
                }
            });
        }

        /** Returns whether the listener is still registered. */
        private boolean dequeue() {
            synchronized (AvailabilityEvents.this) {
                queued--;
                if (hasSkippedOne) {
                    hasSkippedOne = false;
                    enqueue(isAvailable);
                }
                return registrations.contains(this);
            }
        }

        @Override
        public void close() {
            synchronized (AvailabilityEvents.this) {
                registrations.remove(this);
            }
        }
    }
}
