package carousel.transport.udp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.common.log.LogLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import org.slf4j.Logger;

/**
 * Sends the packets of an endpoint's links. Packets sent during one event loop iteration are copied and passed to the
 * kernel together at its end, in one system call where possible ({@code sendmmsg}). Packets of equal size to the same
 * address form a group that passes through the kernel as one unit ({@code UDP_SEGMENT}), even if they belong to
 * different messages.
 *
 * <p>A send that fails with the error of another packet ({@link PendingErrors}) is retried immediately.
 */
final class DatagramSender {
    /** The maximum number of packets in one UDP_SEGMENT send (a group), as in the oldest kernels that support it. */
    static final int MAX_SEGMENTS = 64;

    /** The maximum payload of one UDP_SEGMENT send: 65,535 bytes minus the IPv6 and UDP headers. */
    static final int MAX_GROUP_BYTES = 65_535 - 40 - 8;

    /**
     * Packets are flushed early once this many bytes are pending, so that receivers can work while the rest is
     * produced. The limit is well below the chunk size of the event loop's allocator, which would otherwise allocate
     * and free an extra chunk in every iteration.
     */
    private static final int FLUSH_BYTES = 256 << 10;

    /**
     * The maximum number of {@link PendingSend} objects kept for reuse. It is enough for one event loop iteration, but
     * limits the memory that stays allocated after a burst.
     */
    private static final int MAX_FREE = 1024;

    /**
     * The maximum number of immediate retries of a send that fails with ICMP errors caused by other packets. After that
     * the packet is queued for a delayed retry.
     */
    private static final int MAX_FAILURES = 8;

    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private final Channel channel;
    private final EventLoop loop;
    private final LinkReports reports;
    private final PendingErrors pendingErrors;
    private final RetryQueue backlog;
    private final LogLimiter lossLog = LogLimiter.every(Duration.ofSeconds(10));
    private final ArrayDeque<PendingSend> free = new ArrayDeque<>();
    /** The links whose collected packets have not been passed to the kernel yet, oldest first. */
    private final ArrayDeque<UdpLink> open = new ArrayDeque<>();

    private final Runnable flushTask = this::flush;

    private boolean segmentation;
    private boolean closed;
    private boolean flushScheduled;
    private int unflushedBytes;
    private long droppedPackets;
    private long failedPackets;

    /**
     * Creates a sender for one channel.
     *
     * @param segmentation whether the channel supports {@link SegmentedDatagramPacket}
     */
    DatagramSender(
            Channel channel, EventLoop loop, LinkReports reports, PendingErrors pendingErrors, boolean segmentation) {
        this.channel = channel;
        this.loop = loop;
        this.reports = reports;
        this.pendingErrors = pendingErrors;
        this.segmentation = segmentation;
        backlog = new RetryQueue(this, loop);
    }

    /** See {@link carousel.api.transport.TransportLink#send}. */
    void send(UdpLink link, ByteBuffer packets, int packetSizeBytes) {
        if (closed) {
            return;
        }
        int position = packets.position();
        int limit = packets.limit();
        unflushedBytes += limit - position;
        int groupBytes = groupBytes(packetSizeBytes);
        for (int start = position; start < limit; ) {
            int end = start + Math.min(groupBytes, limit - start);
            packets.limit(end).position(start);
            if (link.isWaiting()) {
                addToBacklog(link, copy(packets), packetSizeBytes);
            } else if (channel.isWritable()) {
                collect(link, packets, packetSizeBytes);
            } else {
                drop(link, packetCount(end - start, packetSizeBytes));
            }
            start = end;
        }
        packets.limit(limit).position(position);
        scheduleFlush();
    }

    /**
     * Adds packets to those that the link is collecting for one UDP_SEGMENT send. If they do not fit, writes the
     * collected packets first and starts a new group.
     */
    private void collect(UdpLink link, ByteBuffer packets, int packetSizeBytes) {
        OpenGroup group = link.openGroup();
        if (!group.isEmpty()) {
            if (group.canAppend(packets.remaining(), packetSizeBytes, groupBytes(group.packetSizeBytes()))) {
                group.append(packets);
                return;
            }
            write(link, group);
        }
        group.begin(copy(packets), packetSizeBytes);
        if (!group.isListed()) {
            group.setListed(true);
            open.add(link);
        }
    }

    private void write(UdpLink link, OpenGroup group) {
        ByteBuf content = group.take();
        if (content == null) {
            return;
        }
        if (link.isWaiting()) {
            addToBacklog(link, content, group.packetSizeBytes());
        } else {
            write(link, content, group.packetSizeBytes(), false, 0);
        }
    }

    private void writeGroups() {
        for (UdpLink link = open.poll(); link != null; link = open.poll()) {
            link.openGroup().setListed(false);
            write(link, link.openGroup());
        }
    }

    /** Resends packets that were queued because the kernel had rejected them. */
    void retry(UdpLink link, ByteBuf content, int packetSizeBytes) {
        link.retried(packetCount(content.readableBytes(), packetSizeBytes));
        write(link, content, packetSizeBytes, false, 0);
    }

    /** Writes the packets collected for all links and flushes the channel. */
    void flush() {
        flushScheduled = false;
        unflushedBytes = 0;
        writeGroups();
        channel.flush();
    }

    /** Tries once more to send the pending packets, and ignores all later ones. */
    void close() {
        if (!closed) {
            backlog.retry();
            closed = true;
            backlog.close();
        }
    }

    long droppedPackets() {
        return droppedPackets;
    }

    /** Returns how many bytes one send can carry if it consists of packets of this size. */
    private int groupBytes(int packetSizeBytes) {
        if (!segmentation) {
            return packetSizeBytes;
        }
        return Math.max(1, Math.min(MAX_SEGMENTS, MAX_GROUP_BYTES / packetSizeBytes)) * packetSizeBytes;
    }

    private static int packetCount(int bytes, int packetSizeBytes) {
        return (bytes + packetSizeBytes - 1) / packetSizeBytes;
    }

    private ByteBuf copy(ByteBuffer packets) {
        return channel.alloc().directBuffer(packets.remaining()).writeBytes(packets);
    }

    /** Passes the content to Netty, which releases it. */
    @SuppressWarnings("FutureReturnValueIgnored") // the PendingSend promise reports the outcome
    private void write(UdpLink link, ByteBuf content, int packetSizeBytes, boolean fromRejectedGroup, int failures) {
        PendingSend pending = free.poll();
        if (pending == null) {
            pending = new PendingSend(channel, this);
        }
        int bytes = content.readableBytes();
        pending.begin(link, content.retain(), Math.min(bytes, packetSizeBytes), fromRejectedGroup, failures);
        DatagramPacket datagram = bytes > packetSizeBytes
                ? new SegmentedDatagramPacket(content, packetSizeBytes, link.remoteAddress())
                : new DatagramPacket(content, link.remoteAddress());
        channel.write(datagram, pending);
    }

    private void scheduleFlush() {
        if (unflushedBytes >= FLUSH_BYTES) {
            unflushedBytes = 0;
            writeGroups();
            channel.flush();
        } else if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(flushTask);
        }
    }

    /** Handles a send that the kernel accepted. */
    void succeeded(PendingSend pending) {
        pending.content().release();
        if (pending.isFromRejectedGroup() && segmentation) {
            segmentation = false;
            LOGGER.info(
                    "The kernel rejected UDP segmentation for {}. Packets are now sent individually.",
                    pending.link().remoteAddress());
        }
        recycle(pending);
    }

    /** Handles a send that the kernel rejected, or that was pending when the channel closed. */
    void failed(PendingSend pending, Throwable cause) {
        UdpLink link = pending.link();
        ByteBuf content = pending.content();
        int packetSizeBytes = pending.packetSizeBytes();
        boolean fromRejectedGroup = pending.isFromRejectedGroup();
        int failures = pending.failures();
        recycle(pending);
        if (closed) {
            content.release();
            return;
        }
        SendFailure failure = SendFailure.of(cause);
        if (pendingErrors.isInUse() && isCausedByAnotherPacket(link, failure, cause, failures)) {
            if (failures < MAX_FAILURES) {
                link.retried(packetCount(content.readableBytes(), packetSizeBytes));
                write(link, content, packetSizeBytes, fromRejectedGroup, failures + 1);
                flush();
            } else {
                addToBacklog(link, content, packetSizeBytes);
            }
        } else if (failure == SendFailure.NO_BUFFER_SPACE) {
            addToBacklog(link, content, packetSizeBytes);
        } else if (failure == SendFailure.INVALID && content.readableBytes() > packetSizeBytes) {
            resend(link, content, packetSizeBytes);
        } else {
            int packets = packetCount(content.readableBytes(), packetSizeBytes);
            content.release();
            report(link, packets, packetSizeBytes, failure, cause);
        }
    }

    /**
     * Returns whether a send may have failed because of an earlier packet's error, so that it should be retried. This
     * is assumed if a network error was pending on the socket. It is also assumed the first time a send fails, because
     * the kernel sets the socket error slightly after it fills the error queue. It is never assumed if the kernel
     * reported this packet as too long.
     */
    private boolean isCausedByAnotherPacket(UdpLink link, SendFailure failure, Throwable cause, int failures) {
        if (!SendFailure.mayBeCausedByAnotherPacket(cause)) {
            return false;
        }
        boolean networkError = pendingErrors.drain();
        boolean ownError = failure == SendFailure.TOO_LONG && link.errors().localMtuBytes > 0;
        return !ownError && (networkError || failures == 0 || SendFailure.isIcmpError(cause));
    }

    /**
     * Reports a failed send. A packet that is too long is a normal part of path MTU discovery, not an error (knet-wire
     * 2.8).
     */
    private void report(UdpLink link, int packets, int packetSizeBytes, SendFailure failure, Throwable cause) {
        switch (failure) {
            case TOO_LONG -> reports.tooLong(link, packetSizeBytes);
            case FILTERED -> reports.filtered(link, packetSizeBytes);
            case UNREACHABLE -> {
                link.lost(packets);
                reports.unreachable(link, String.valueOf(cause.getMessage()));
            }
            default -> {
                link.lost(packets);
                failedPackets++;
                LOGGER.debug(
                        "The kernel rejected a packet of {} bytes to {}.",
                        packetSizeBytes,
                        link.remoteAddress(),
                        cause);
                logLosses();
            }
        }
    }

    /** Queues packets for a delayed retry, or drops them if that queue is full. */
    private void addToBacklog(UdpLink link, ByteBuf content, int packetSizeBytes) {
        if (!backlog.add(link, content, packetSizeBytes)) {
            drop(link, packetCount(content.readableBytes(), packetSizeBytes));
            content.release();
        }
    }

    /**
     * Sends packets individually after the kernel rejected them as one UDP_SEGMENT send. This also tests UDP_SEGMENT:
     * it is to blame only if the kernel now accepts a full-size packet. Other causes, such as an invalid source
     * address, make the individual sends fail too.
     */
    private void resend(UdpLink link, ByteBuf group, int packetSizeBytes) {
        try {
            while (group.isReadable()) {
                int bytes = Math.min(packetSizeBytes, group.readableBytes());
                write(link, group.readRetainedSlice(bytes), packetSizeBytes, bytes == packetSizeBytes, 0);
            }
        } finally {
            group.release();
        }
        flush();
    }

    private void drop(UdpLink link, int packets) {
        link.lost(packets);
        droppedPackets += packets;
        logLosses();
    }

    private void logLosses() {
        if (lossLog.tryAcquire(loop.nanoTime())) {
            LOGGER.warn(
                    "Outgoing packets lost on the local socket {} so far: {} dropped by a full queue, {} rejected by"
                            + " the " + "kernel.",
                    channel.localAddress(),
                    droppedPackets,
                    failedPackets);
        }
    }

    private void recycle(PendingSend pending) {
        pending.clear();
        if (free.size() < MAX_FREE) {
            free.push(pending);
        }
    }
}
