package carousel.totem.internal.membership;

import carousel.api.internal.log.Priority;
import carousel.api.internal.totem.ConfigurationChange;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.FrameSize;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.message.OrderedDelivery;
import carousel.totem.internal.wire.Mcast;
import java.util.List;

/**
 * The steps that replace the old ring with the new one after recovery. {@code RingStates.install} calls them in the
 * required order (totem-protocol, section 10).
 */
public final class RingInstallation {
    private final RingContext context;
    private final OrderedDelivery delivery;
    private final NodeSet left = new NodeSet();
    private final NodeSet joined = new NodeSet();
    private final NodeSet silent = new NodeSet();

    public RingInstallation(RingContext context, OrderedDelivery delivery) {
        this.context = context;
        this.delivery = delivery;
    }

    /**
     * Adds the recovered messages to the old ring's message window, and delivers messages up to the first missing one
     * (protocol rules I-1, I-2).
     */
    public void deliverRecovered() {
        decapsulate();
        delivery.deliverContiguous(context.ringWindow);
    }

    /**
     * Reports the transitional configuration: the old members that move to the new ring, and those that left (protocol
     * rules I-3, I-4).
     */
    public void announceTransition(NodeSet transitional) {
        left.setToDifference(context.members, transitional);
        joined.setToDifference(context.newMembers, transitional);
        log();
        for (int i = 0; i < left.size(); i++) {
            int nodeId = left.get(i);
            context.departureLog.add(nodeId, context.ringId, context.leavers.contains(nodeId), context.loop.nanoTime());
        }
        if (context.running) {
            context.listener.configurationChanged(new ConfigurationChange(
                    ConfigurationChange.Kind.TRANSITIONAL,
                    context.ringId,
                    transitional.toList(),
                    left.toList(),
                    List.of()));
        }
    }

    /** Delivers the remaining messages of the old ring, except those from members that left (protocol rule I-5). */
    public void deliverAfterGaps(NodeSet transitional) {
        context.waitingForTransition = true;
        delivery.deliverAfterGaps(context.ringWindow, transitional);
    }

    /** Switches the message window, members and ring id from the old ring to the new one (protocol rules I-6, I-7). */
    public void changeWindows() {
        MessageWindow old = context.ringWindow;
        context.ringWindow = context.recoveryWindow;
        context.recoveryWindow = old;
        old.reset(context.start.messageSeq());
        context.highDelivered = context.ringWindow.highSeq();
        context.ringWindow.releaseThrough(context.highDelivered);
        context.members.setTo(context.newMembers);
        context.leavers.clear();
        context.installedRingId = context.ringId;
        context.transitionalStreams = true;
    }

    /**
     * Discards the partly reassembled messages of members that left, and reports the new ring's membership to the
     * listener (protocol rules I-6, I-8).
     */
    public void announceRing() {
        for (int i = 0; i < left.size(); i++) {
            delivery.forget(left.get(i));
        }
        if (context.running) {
            context.listener.configurationChanged(new ConfigurationChange(
                    ConfigurationChange.Kind.REGULAR,
                    context.ringId,
                    context.members.toList(),
                    List.of(),
                    joined.toList()));
        }
    }

    /** Returns the members that did not move to the new ring with this node. Valid after {@link #announceTransition}. */
    public NodeSet left() {
        return left;
    }

    /** Returns the members that left without a leave message. Valid after {@link #announceTransition}. */
    public NodeSet lost() {
        return silent;
    }

    /** Extracts the old ring's messages from the recovery messages that carry them (protocol rule I-1). */
    private void decapsulate() {
        MessageWindow recovered = context.recoveryWindow;
        MessageWindow old = context.ringWindow;
        for (int seq = recovered.lastReleased(); seq != recovered.aru(); seq++) {
            DatagramFrame outer = recovered.get(seq + 1);
            if (outer == null) {
                throw new IllegalStateException("Cannot install the new ring: recovered message " + (seq + 1) + " is"
                        + " missing from the message window: " + recovered);
            }
            int at = outer.start + Mcast.LENGTH;
            int length = outer.length - Mcast.LENGTH;
            if (!RecoveryQueue.carriesOldMessage(outer, context.installedRingId)) {
                continue;
            }
            int innerSeq = Mcast.seq(outer.bytes, at);
            if (old.isInWindow(innerSeq) && !old.contains(innerSeq)) {
                DatagramFrame inner = context.pool.take(FrameSize.forDatagram(length));
                inner.bytes.put(0, outer.bytes, at, length);
                inner.start = 0;
                inner.length = length;
                old.put(innerSeq, inner);
            }
        }
    }

    private void log() {
        StringBuilder text =
                new StringBuilder("A new membership (").append(context.ringId).append(") was formed. Members");
        if (!joined.isEmpty()) {
            text.append(" joined: ").append(joined);
        }
        if (!left.isEmpty()) {
            text.append(" left: ").append(left);
        }
        RingContext.LOG.info(Priority.NOTICE, "{}", text);
        silent.setToDifference(left, context.leavers);
        if (!silent.isEmpty()) {
            RingContext.PROBLEM_LOG.info(Priority.NOTICE, "Failed to receive the leave message. failed: {}", silent);
        }
    }
}
