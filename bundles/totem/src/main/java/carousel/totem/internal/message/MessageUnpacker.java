package carousel.totem.internal.message;

import carousel.api.internal.totem.MessageGroup;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.wire.GroupHeader;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.PackedMessages;
import carousel.totem.internal.wire.ValidationResult;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Unpacks packets and reassembles fragmented messages (totem-wire 10). The messages that services send while they
 * synchronise after a ring change are reassembled in a second buffer per member. An ordinary message that was
 * incomplete at the ring change can thus be continued afterwards (protocol rule D-5).
 */
public final class MessageUnpacker {
    private final RingContext context;
    private final ReassemblyBuffers normal = new ReassemblyBuffers();
    private final ReassemblyBuffers transitional = new ReassemblyBuffers();

    public MessageUnpacker(RingContext context) {
        this.context = context;
    }

    /** Delivers the messages that this frame completes (protocol rule D-4). */
    public void unpack(DatagramFrame frame) {
        int sender = Header.nodeId(frame.bytes, frame.start); // may be a node outside the ring, unlike Mcast.systemFrom
        int packet = frame.start + Mcast.LENGTH;
        ByteBuffer bytes = frame.bytes;
        if (!PackedMessages.isValid(bytes, packet, frame.length - Mcast.LENGTH)) {
            context.drop(ValidationResult.BAD_PACKET, frame.length);
            return;
        }
        // Two members can send for one outside node, so only the frames of one member form a sequence.
        ReassemblyBuffer assembly =
                (context.transitionalStreams ? transitional : normal).of(Mcast.systemFrom(bytes, frame.start));
        if (assembly.sender != sender) { // The member has completed or abandoned its previous sender's message.
            assembly.sender = sender;
            discardUntilNextMessage(assembly, 0);
        }
        int fragmented = PackedMessages.fragmented(bytes, packet);
        int continuation = PackedMessages.continuation(bytes, packet);
        if (assembly.isDiscarding || continuation != assembly.lastFragmented) {
            discardUntilNextMessage(assembly, fragmented);
            return;
        }
        assembly.lastFragmented = fragmented;
        int count = PackedMessages.messageCount(bytes, packet);
        int at = packet + PackedMessages.headerLength(count);
        for (int i = 0; i < count && context.running; i++) {
            int length = PackedMessages.messageLength(bytes, packet, i);
            boolean isComplete = fragmented == 0 || i < count - 1;
            if (isComplete && (i > 0 || continuation == 0)) {
                deliver(sender, bytes, frame, at, length);
            } else if (!assembly.append(bytes, at, length)) {
                discardUntilNextMessage(assembly, fragmented);
                return;
            } else if (isComplete) {
                deliver(sender, assembly);
            }
            at += length;
        }
    }

    /** Discards the partly reassembled messages of a node that has left. */
    void forget(int sender) {
        normal.remove(sender);
        transitional.remove(sender);
    }

    void trim() {
        normal.trim();
        transitional.trim();
    }

    private void discardUntilNextMessage(ReassemblyBuffer assembly, int fragmented) {
        assembly.discard();
        assembly.lastFragmented = 0;
        assembly.isDiscarding = fragmented != 0;
    }

    private void deliver(int sender, ByteBuffer bytes, DatagramFrame frame, int at, int length) {
        int header = GroupHeader.length(bytes, at, length);
        MessageGroup group = header == GroupHeader.MALFORMED ? null : GroupHeader.group(bytes, at);
        if (group == null) {
            context.drop(ValidationResult.FOREIGN_GROUP, length);
            return;
        }
        context.listener.delivered(group, sender, frame.view(at + header, length - header));
    }

    private void deliver(int sender, ReassemblyBuffer assembly) {
        ByteBuffer message = assembly.message();
        if (message == null) {
            return;
        }
        int length = assembly.length();
        int header = GroupHeader.length(message, 0, length);
        MessageGroup group = header == GroupHeader.MALFORMED ? null : GroupHeader.group(message, 0);
        if (group == null) {
            context.drop(ValidationResult.FOREIGN_GROUP, length);
        } else {
            message.order(ByteOrder.LITTLE_ENDIAN).limit(length).position(header);
            context.listener.delivered(group, sender, message);
        }
        assembly.discard();
    }
}
