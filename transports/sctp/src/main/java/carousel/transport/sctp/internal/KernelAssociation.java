package carousel.transport.sctp.internal;

import com.sun.nio.sctp.MessageInfo;
import com.sun.nio.sctp.SctpChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An association on a kernel SCTP socket. The event loop sends on it, and the socket thread reads from it. */
final class KernelAssociation implements Association {
    private final KernelSctp owner;
    private final SctpChannel channel;

    /** Ordered delivery on stream 0, as in libknet. */
    private final MessageInfo outgoing = MessageInfo.createOutgoing(null, 0);

    /** Used on the event loop only. Null until an incoming association has been accepted. */
    private @Nullable AssociationListener listener;

    /** Used on the event loop only. */
    private boolean isClosed;

    /** Used on the socket thread only. */
    private final MessageReassembler reassembler = new MessageReassembler();

    KernelAssociation(KernelSctp owner, SctpChannel channel, @Nullable AssociationListener listener) {
        this.owner = owner;
        this.channel = channel;
        this.listener = listener;
    }

    SctpChannel channel() {
        return channel;
    }

    MessageReassembler reassembler() {
        return reassembler;
    }

    void listener(AssociationListener newListener) {
        listener = newListener;
    }

    @Override
    public boolean send(ByteBuffer packet) {
        if (isClosed) {
            return false;
        }
        try {
            return channel.send(packet, outgoing) > 0;
        } catch (IOException e) {
            // The kernel reports an abort only once, so the socket thread would never notice this one.
            owner.fail(this, e);
            return false;
        }
    }

    @Override
    public void abort() {
        if (!isClosed) {
            isClosed = true;
            owner.close(channel);
        }
    }

    void deliver(ByteBuffer message) {
        AssociationListener current = listener;
        if (!isClosed && current != null) {
            current.received(message);
        }
    }

    void connected() {
        AssociationListener current = listener;
        if (!isClosed && current != null) {
            current.connected();
        }
    }

    void ended(String reason, boolean isRefused) {
        AssociationListener current = listener;
        if (!isClosed) {
            isClosed = true;
            if (current != null) {
                current.ended(reason, isRefused);
            }
        }
    }
}
