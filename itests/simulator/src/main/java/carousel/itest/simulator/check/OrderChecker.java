package carousel.itest.simulator.check;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.totem.RingId;
import org.jspecify.annotations.Nullable;

/**
 * Checks each delivery against the order on the wire: E-1 (no duplicates and no invented messages), E-2, E-3, E-5, E-9
 * and E-18. The messages of a ring have one order. Each node must deliver them without gaps up to its transitional
 * configuration, and may deliver a subset of the rest in the same order. Each node's ring ids ascend, so any two nodes
 * deliver any two messages in the same order.
 */
final class OrderChecker {
    private final ViolationFactory violations;

    OrderChecker(ViolationFactory violations) {
        this.violations = violations;
    }

    void delivered(NodeLog log, Stream stream, int sender, int incarnation, int number, @Nullable NodeLog origin) {
        RingRecord ring = log.installed;
        if (ring == null) {
            throw violations.violation(
                    "E-11: {} delivered {} without a ring", log, name(stream, sender, incarnation, number));
        }
        if (stream == Stream.APPLICATION && !log.synchronised) {
            throw violations.violation(
                    "E-18: {} delivered {} before the end of the synchronisation of ring {}",
                    log,
                    name(stream, sender, incarnation, number),
                    ring);
        }
        int position = log.next;
        while (position < ring.messages()
                && !ring.isAt(position, stream, sender, incarnation, number)
                && maySkip(log, ring, position)) {
            position++;
        }
        if (position >= ring.messages() || !ring.isAt(position, stream, sender, incarnation, number)) {
            throw misplaced(log, ring, stream, sender, incarnation, number, origin);
        }
        log.next = position + 1;
        ConfigurationChange transitional = log.transitional;
        if (transitional != null) {
            if (!transitional.members().contains(sender)) {
                throw violations.violation(
                        "E-9: {} delivered {} after {}", log, name(stream, sender, incarnation, number), transitional);
            }
            if (!ring.isCut(position)) {
                log.messagesAfter = log.messagesAfter * 31 + position + 1;
            }
        } else if (!ring.isCut(position)) {
            log.nextUncut = position + 1;
        }
        if (stream == Stream.APPLICATION) {
            own(log, sender, incarnation, number);
            if (!log.partlyReceived.isEmpty()) {
                log.partlyReceived.remove(sender);
            }
            log.noteDelivery();
        }
    }

    /**
     * Returns whether a node may skip a message. Gaps are allowed after the transitional configuration. Before it, a
     * node may skip only a message whose first fragments it missed.
     */
    private static boolean maySkip(NodeLog log, RingRecord ring, int position) {
        return log.transitional != null
                || (ring.isCut(position) && log.partlyReceived.contains(ring.sender(position).node));
    }

    /** Checks that a node delivers its own messages in order and without gaps (E-2, E-6). */
    private void own(NodeLog log, int sender, int incarnation, int number) {
        if (sender == log.node && incarnation == log.incarnation && number != log.ownDelivered++) {
            throw violations.violation(
                    "E-6: {} delivered its own {} instead of number {}",
                    log,
                    name(Stream.APPLICATION, sender, incarnation, number),
                    log.ownDelivered - 1);
        }
    }

    /** Returns a violation that explains why a delivery is out of order. */
    private Violation misplaced(
            NodeLog log,
            RingRecord ring,
            Stream stream,
            int sender,
            int incarnation,
            int number,
            @Nullable NodeLog origin) {
        String name = name(stream, sender, incarnation, number);
        if (origin == null || number < 0 || number >= origin.sent(stream).accepted()) {
            return violations.violation("E-1: {} delivered {}, which was never sent", log, name);
        }
        RingRecord sentIn = origin.sent(stream).ring(number);
        if (sentIn != ring) {
            return violations.violation("E-3: {} delivered {} in ring {}, it was sent in {}", log, name, ring, sentIn);
        }
        int position = origin.sent(stream).position(number);
        if (position < log.next) {
            return violations.violation(
                    "E-1/E-2: {} delivered {} (message {} of ring {}) twice or too late, it was at message {}",
                    log,
                    name,
                    position,
                    ring,
                    log.next);
        }
        return violations.violation(
                "E-3/E-5: {} delivered {} (message {} of ring {}) although it had not delivered message {}, {}",
                log,
                name,
                position,
                ring,
                log.next,
                ring.describe(log.next));
    }

    /** E-19: only barriers of the running ring count. */
    void barrier(NodeLog log, int sender, RingId of, int service) {
        if (log.installed != null && log.installed.id.equals(of)) {
            log.barriers.add((long) service << 32 | Integer.toUnsignedLong(sender));
        }
    }

    /** Checks that all members finish synchronising at the same position, after the barriers of all members (E-18). */
    void synchronised(NodeLog log, int services) {
        RingRecord ring = log.installed;
        if (ring == null || log.synchronised) {
            throw violations.violation("E-18: {} ended its synchronisation in ring {}", log, ring);
        }
        violations.require(
                log.barriers.size() == services * ring.members.size(),
                "E-19: {} ended its synchronisation in ring {} with {} barriers",
                log,
                ring,
                log.barriers.size());
        if (ring.synchronisedAt < 0) {
            ring.synchronisedAt = log.next;
        }
        violations.require(
                ring.synchronisedAt == log.next,
                "E-18: {} ended its synchronisation in ring {} at message {}, others at {}",
                log,
                ring,
                log.next,
                ring.synchronisedAt);
        log.synchronised = true;
    }

    /** Checks, when no message is in flight, that the node has delivered all messages of the current ring (E-6). */
    void finished(NodeLog log) {
        SentMessages own = log.application;
        violations.require(
                log.ownDelivered == own.accepted(),
                "E-6: {} never delivered its own {}",
                log,
                name(Stream.APPLICATION, log.node, log.incarnation, log.ownDelivered));
        RingRecord ring = log.installed;
        for (int position = log.next; ring != null && position < ring.messages(); position++) {
            violations.require(
                    maySkip(log, ring, position),
                    "E-5: {} never delivered {} of ring {}",
                    log,
                    ring.describe(position),
                    ring);
        }
    }

    private static String name(Stream stream, int sender, int incarnation, int number) {
        return MessageName.of(stream == Stream.SYNCHRONISATION, sender, incarnation, number);
    }
}
