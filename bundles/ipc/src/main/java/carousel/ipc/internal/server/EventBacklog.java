package carousel.ipc.internal.server;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Manages the clients that have queued events ("readers"): retries the events, delays senders, and enforces the {@link
 * BacklogLimits} by disconnecting clients. A client does not report that it has read, so the queues are polled. Use it
 * on the event loop only.
 *
 * <p>A sender waits only for readers in its own flow group (for cpg, its process group), and never indefinitely,
 * because a client may send a large state before it reads anything. Senders wait for a stalled reader until its timeout
 * expires. The timeout is a few milliseconds until a limit is near and then grows, so that a slow reader slows its
 * local senders instead of being disconnected. When no member of a group reads, one waiting sender at a time may send,
 * the one with the largest backlog first. A sender that read after its last message gets that turn after the short
 * timeout, because it reads again only when it has sent. The other senders still wait for it near a limit.
 */
final class EventBacklog {
    private static final long MIN_POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(30);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The longest interval between attempts to deliver queued events to a client that is itself waiting to send. */
    private static final long MAX_SENDER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long senders wait for a stalled client while no backlog limit is near: a few scheduler time slices. */
    static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long senders wait for a stalled client when a backlog limit is reached. */
    static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Senders wait for a slow client once its backlog exceeds the per-client backlog limit divided by this number. */
    private static final int HIGH_WATERMARK_DIVISOR = 32;

    /** A client with queued events. */
    private static final class Reader {
        private final ClientConnection client;
        private FlowGroup group;
        private long pollAtNanos;
        private long pollIntervalNanos = MIN_POLL_NANOS;
        private long progressNanos;

        Reader(ClientConnection client, FlowGroup group, long nowNanos) {
            this.client = client;
            this.group = group;
            progressNanos = nowNanos;
            pollAtNanos = nowNanos + pollIntervalNanos;
        }
    }

    /** Clients that delay each other, such as one cpg group. It exists while any of them has queued events. */
    private static final class FlowGroup {
        private final Object key;
        private final List<Reader> readers = new ArrayList<>();
        private final Set<ClientConnection> delayedSenders = new LinkedHashSet<>();

        /** When a client of this group last read events, or a waiting sender was last allowed to send. */
        private long progressNanos;

        FlowGroup(Object key, long nowNanos) {
            this.key = key;
            progressNanos = nowNanos;
        }

        void resumeSenders() {
            delayedSenders.forEach(ClientConnection::resume);
            delayedSenders.clear();
        }
    }

    private final EventLoop loop;
    private final BacklogLimits limits;
    private final LoopTimer timer;
    private final EventMemory memory;
    private final Map<ClientConnection, Reader> readers = new LinkedHashMap<>();
    private final Map<Object, FlowGroup> groups = new HashMap<>();
    private final List<Reader> due = new ArrayList<>();

    EventBacklog(EventLoop loop, BacklogLimits limits, EventMemory memory) {
        this.loop = loop;
        this.limits = limits;
        this.memory = memory;
        timer = loop.newTimer(this::poll);
    }

    EventMemory memory() {
        return memory;
    }

    /** Returns whether a sender must wait for a slow client in its group. If so, the sender is resumed later. */
    boolean delays(ClientConnection sender) {
        if (groups.isEmpty()) {
            return false;
        }
        FlowGroup group = groups.get(sender.flowGroup());
        if (group == null || !hasActiveReaderAbove(group, highWatermarkBytes())) {
            return false;
        }
        group.delayedSenders.add(sender);
        return true;
    }

    /**
     * Returns the backlog size above which senders wait. It is lower when total memory is nearly exhausted, because
     * many small backlogs could together exceed the limit.
     */
    private long highWatermarkBytes() {
        long usualBytes = limits.clientBytes() / HIGH_WATERMARK_DIVISOR;
        return totalPressure() > 0 ? usualBytes / HIGH_WATERMARK_DIVISOR : usualBytes;
    }

    private boolean hasActiveReaderAbove(FlowGroup group, long bytes) {
        for (int i = 0; i < group.readers.size(); i++) {
            Reader reader = group.readers.get(i);
            if (reader.client.queuedBytes() > bytes && isActive(reader)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a client has queued events and can be expected to read them soon. */
    boolean isReading(ClientConnection client) {
        Reader reader = readers.get(client);
        return reader != null && isActive(reader);
    }

    private boolean isActive(Reader reader) {
        return loop.nanoTime() - reader.progressNanos <= timeoutNanos(reader.client);
    }

    private long timeoutNanos(ClientConnection client) {
        double clientPressure = 4.0 * client.queuedPayloadBytes() / limits.clientBytes() - 3;
        double pressure = Math.min(1, Math.max(clientPressure, totalPressure()));
        return Math.max(MIN_TIMEOUT_NANOS, (long) (pressure * MAX_TIMEOUT_NANOS));
    }

    /**
     * Returns how close the queued events are to the total memory limit: 0 at 7/8 of the limit, 1 at the limit, and a
     * negative value below 7/8.
     */
    private double totalPressure() {
        return 8.0 * memory.bytes() / limits.totalBytes() - 7;
    }

    /** Records that a client has read events, so that some of its queued events could be sent. */
    void progressed(ClientConnection client) {
        Reader reader = readers.get(client);
        if (reader != null) {
            reader.progressNanos = loop.nanoTime();
            reader.group.progressNanos = reader.progressNanos;
            resumeSendersIfDrained(reader.group);
        }
    }

    private void resumeSendersIfDrained(FlowGroup group) {
        if (!group.delayedSenders.isEmpty() && !hasActiveReaderAbove(group, highWatermarkBytes() / 2)) {
            group.resumeSenders();
        }
    }

    /** Records that an event was queued for a client. May disconnect that client or others. */
    void add(ClientConnection client) {
        if (!readers.containsKey(client)) {
            Reader reader = new Reader(client, groupOf(client), loop.nanoTime());
            reader.group.readers.add(reader);
            readers.put(client, reader);
            startTimer();
        }
        if (client.queuedPayloadBytes() > limits.clientBytes()) {
            client.disconnect("its unread events exceed " + (limits.clientBytes() >> 20)
                    + " MiB. Make the client read its events, or raise " + BacklogLimits.CLIENT_PROPERTY + ".");
        }
        // Several clients may have to be disconnected, because an event's memory is freed only when no client has it
        // queued.
        while (memory.bytes() > limits.totalBytes()) {
            ClientConnection largest = readers.keySet().stream()
                    .filter(ClientConnection::isOpen)
                    .max(Comparator.comparingLong(ClientConnection::queuedBytes))
                    .orElse(null);
            if (largest == null) {
                return;
            }
            largest.disconnect("the unread events of all clients exceed " + (limits.totalBytes() >> 20)
                    + " MiB, and this client has the largest backlog. Make the client read its events, or raise "
                    + BacklogLimits.TOTAL_PROPERTY + ".");
        }
    }

    private FlowGroup groupOf(ClientConnection client) {
        return groups.computeIfAbsent(client.flowGroup(), key -> new FlowGroup(key, loop.nanoTime()));
    }

    /** Moves a client from its previous flow control group to {@code client.flowGroup()}. */
    void regrouped(ClientConnection client, Object previousKey) {
        forgetSender(client, previousKey);
        Reader reader = readers.get(client);
        if (reader != null) {
            leaveGroup(reader);
            reader.group = groupOf(client);
            reader.group.readers.add(reader);
        }
    }

    void left(ClientConnection client) {
        forgetSender(client, client.flowGroup());
        forgetReader(client);
    }

    private void forgetSender(ClientConnection client, Object key) {
        FlowGroup group = groups.get(key);
        if (group != null && group.delayedSenders.remove(client)) {
            client.resume();
        }
    }

    private void forgetReader(ClientConnection client) {
        Reader reader = readers.remove(client);
        if (reader != null) {
            leaveGroup(reader);
        }
    }

    private void leaveGroup(Reader reader) {
        FlowGroup group = reader.group;
        group.readers.remove(reader);
        if (group.readers.isEmpty()) {
            groups.remove(group.key);
        }
        resumeSendersIfDrained(group);
    }

    /** Retries the queued events. Each client has its own interval, so that stalled clients do not slow a fast one. */
    private void poll() {
        long now = loop.nanoTime();
        for (Reader reader : readers.values()) {
            if (reader.pollAtNanos - now <= 0) {
                due.add(reader);
            }
        }
        for (Reader reader : due) {
            poll(reader, now);
        }
        due.clear();
        for (FlowGroup group : groups.values()) {
            resumeSendersIfDrained(group);
            letOneThrough(group, now);
        }
        startTimer();
    }

    private void poll(Reader reader, long nowNanos) {
        ClientConnection client = reader.client;
        boolean progress = client.sendQueued();
        if (client.hasQueued()) {
            long maxNanos = client.wouldSend() ? MAX_SENDER_POLL_NANOS : MAX_POLL_NANOS;
            reader.pollIntervalNanos = progress ? MIN_POLL_NANOS : Math.min(2 * reader.pollIntervalNanos, maxNanos);
            reader.pollAtNanos = nowNanos + reader.pollIntervalNanos;
        } else {
            forgetReader(client);
        }
        if (client.isOpen()) {
            client.resumeUnlessCongested();
        }
    }

    private void letOneThrough(FlowGroup group, long nowNanos) {
        long idleNanos = nowNanos - group.progressNanos;
        if (idleNanos < MIN_TIMEOUT_NANOS) {
            return;
        }
        ClientConnection next = null;
        for (Reader reader : group.readers) {
            ClientConnection client = reader.client;
            if (client.wouldSend()
                    && (client.wouldSendAndRead() || idleNanos >= timeoutNanos(client))
                    && (next == null || client.queuedBytes() > next.queuedBytes())) {
                next = client;
            }
        }
        if (next != null) {
            group.progressNanos = nowNanos;
            next.letThrough();
        }
    }

    private void startTimer() {
        long now = loop.nanoTime();
        long soonestNanos = Long.MAX_VALUE;
        for (Reader reader : readers.values()) {
            soonestNanos = Math.min(soonestNanos, reader.pollAtNanos - now);
        }
        if (!readers.isEmpty()) {
            timer.start(Math.max(soonestNanos, 0));
        }
    }
}
