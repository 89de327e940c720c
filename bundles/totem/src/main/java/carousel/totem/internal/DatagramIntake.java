package carousel.totem.internal;

import carousel.api.totem.RingCounter;
import carousel.api.totem.RingState;
import carousel.totem.internal.membership.Commitment;
import carousel.totem.internal.membership.GatherReason;
import carousel.totem.internal.membership.Gathering;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.FrameSize;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.message.OrderedDelivery;
import carousel.totem.internal.token.TokenPassing;
import carousel.totem.internal.wire.Datagram;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.HoldCancel;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.MergeDetect;
import carousel.totem.internal.wire.MessageType;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.RingIdField;
import carousel.totem.internal.wire.TokenRequest;
import carousel.totem.internal.wire.ValidationResult;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Validates incoming datagrams and dispatches them by type and ring state (totem-protocol 5).
 *
 * <pre>
 *                           OPERATIONAL        GATHER              COMMIT              RECOVERY
 * token                     TokenPassing       -                   -                   TokenPassing
 * message                   stored, delivered  stored              -                   stored, if of the old ring
 * message, other ring       gather             gather, if new      -                   -
 * merge detect, other ring  gather             gather, if new      -                   -
 * join                      Gathering          Gathering           Gathering           Gathering
 * commit token              -                  commit              recover             first token
 * hold cancel               TokenPassing       TokenPassing        TokenPassing        TokenPassing
 * </pre>
 *
 * <p>"-" means that the datagram is ignored. "If new" means that the sender is not yet a candidate. Tokens and hold
 * cancels from other rings are ignored, as are merge detects from this ring. {@link RingStates} implements the gather,
 * commit and recover transitions.
 */
final class DatagramIntake {
    /** The sender id to use when the network cannot identify the sender. */
    static final int ANY_SENDER = 0;

    private final RingContext context;
    private final RingStates states;
    private final OrderedDelivery delivery;
    private final TokenPassing tokenPassing;
    private final Gathering gathering;
    private final Commitment commitment;
    private final PauseDetection pauseDetection;

    DatagramIntake(RingContext context, RingStates states, PauseDetection pauseDetection) {
        this.context = context;
        this.states = states;
        this.delivery = states.delivery();
        this.tokenPassing = states.tokenPassing();
        this.gathering = states.gathering();
        this.commitment = states.commitment();
        this.pauseDetection = pauseDetection;
    }

    /** Handles a datagram, which may be malformed. An unexpected exception stops the member. */
    void received(int senderNodeId, ByteBuffer datagram) {
        if (!context.running) {
            return;
        }
        ByteOrder order = datagram.order();
        datagram.order(ByteOrder.LITTLE_ENDIAN);
        try {
            dispatch(senderNodeId, datagram, datagram.position(), datagram.remaining());
        } catch (RuntimeException | OutOfMemoryError broken) { // the state may be inconsistent now
            context.fail(broken);
        } finally {
            datagram.order(order);
        }
    }

    private void dispatch(int senderNodeId, ByteBuffer datagram, int at, int length) {
        ValidationResult verdict = Datagram.validate(datagram, at, length);
        if (verdict == ValidationResult.ACCEPTED) {
            verdict = validateAddresses(senderNodeId, datagram, at);
        }
        if (verdict != ValidationResult.ACCEPTED) {
            context.drop(verdict, length);
            return;
        }
        MessageType type = Header.type(datagram, at);
        pauseDetection.received(type);
        if (pauseDetection.isFlushing()) {
            return;
        }
        context.statistics.count(counterFor(type));
        switch (type) {
            case ORF_TOKEN -> tokenPassing.received(datagram, at, length);
            case MCAST -> messageReceived(datagram, at, length);
            case MERGE_DETECT -> {
                if (!RingIdField.matches(datagram, at + MergeDetect.RING_OFFSET, context.ringId)) {
                    gathering.foreignDatagramReceived(
                            MergeDetect.systemFrom(datagram, at),
                            GatherReason.MERGE_DETECT_IN_OPERATIONAL,
                            GatherReason.MERGE_DETECT_IN_GATHER);
                }
            }
            case JOIN -> gathering.joinReceived(datagram, at);
            case COMMIT_TOKEN -> commitment.received(datagram, at);
            case HOLD_CANCEL -> {
                if (RingIdField.matches(datagram, at + HoldCancel.RING_OFFSET, context.ringId)) {
                    holdCancelReceived(datagram, at, length);
                }
            }
        }
    }

    private void holdCancelReceived(ByteBuffer datagram, int at, int length) {
        if (TokenRequest.isPresent(datagram, at, length)) {
            tokenPassing.requestReceived(TokenRequest.tokenSeq(datagram, at), TokenRequest.isRepeated(datagram, at));
        } else {
            tokenPassing.holdCancelReceived();
        }
    }

    private static RingCounter counterFor(MessageType type) {
        return switch (type) {
            case ORF_TOKEN -> RingCounter.ORF_TOKEN_RX;
            case MCAST -> RingCounter.MCAST_RX;
            case MERGE_DETECT -> RingCounter.MEMB_MERGE_DETECT_RX;
            case JOIN -> RingCounter.MEMB_JOIN_RX;
            case COMMIT_TOKEN -> RingCounter.MEMB_COMMIT_TOKEN_RX;
            case HOLD_CANCEL -> RingCounter.TOKEN_HOLD_CANCEL_RX;
        };
    }

    /** Rejects datagrams that are for another node, name the wrong sender, or come from a second node with our id. */
    private ValidationResult validateAddresses(int senderNodeId, ByteBuffer datagram, int at) {
        int target = Header.target(datagram, at);
        if (target != 0 && target != context.nodeId) {
            return ValidationResult.NOT_FOR_US; // Corosync drops these in its knet filter (protocol rule N-2).
        }
        MessageType type = Header.type(datagram, at);
        int claimed = Header.nodeId(datagram, at);
        boolean mayDiffer = type == MessageType.MCAST || (type == MessageType.JOIN && claimed == Join.LEAVE_NODE_ID);
        if (senderNodeId != ANY_SENDER && senderNodeId != claimed && !mayDiffer) {
            return ValidationResult.WRONG_SENDER;
        }
        return isFromDuplicateNodeId(type, claimed, datagram, at) ? ValidationResult.OWN_ID : ValidationResult.ACCEPTED;
    }

    /**
     * Returns whether another node with this node's id sent the datagram. This node never receives its own merge detect
     * messages, and receives its own tokens only if it is the only member. Any other such datagram with its id reveals
     * a duplicate.
     */
    private boolean isFromDuplicateNodeId(MessageType type, int claimed, ByteBuffer datagram, int at) {
        if (claimed != context.nodeId) {
            return false;
        }
        return switch (type) {
            case MERGE_DETECT -> true;
            case ORF_TOKEN ->
                context.newMembers.size() > 1
                        && RingIdField.matches(datagram, at + OrfToken.RING_OFFSET, context.ringId);
            default -> false;
        };
    }

    /** Stores a received message and delivers all messages up to the next missing one (protocol rule D-1). */
    private void messageReceived(ByteBuffer datagram, int at, int length) {
        if (!RingIdField.matches(datagram, at + Mcast.RING_OFFSET, context.ringId)) {
            gathering.foreignDatagramReceived(
                    Mcast.systemFrom(datagram, at),
                    GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL,
                    GatherReason.FOREIGN_MESSAGE_IN_GATHER);
            return;
        }
        if (!context.newMembers.contains(Mcast.systemFrom(datagram, at))) {
            return; // only members can send on the ring
        }
        MessageWindow window;
        if (Header.encapsulated(datagram, at) == Header.ENCAPSULATED) {
            if (!states.is(RingState.RECOVERY)) {
                return; // a late recovery message, which every member already has
            }
            window = context.recoveryWindow;
        } else {
            if (!context.ringId.equals(context.installedRingId)) {
                return; // no member sends regular messages before the ring is installed
            }
            window = context.ringWindow;
        }
        int seq = Mcast.seq(datagram, at);
        if (!window.isInWindow(seq) || window.contains(seq)) {
            return;
        }
        DatagramFrame frame = context.pool.take(FrameSize.forDatagram(length));
        frame.start = 0;
        frame.length = length;
        frame.bytes.put(0, datagram, at, length);
        Header.target(frame.bytes, 0, 0);
        window.put(seq, frame);
        if (states.is(RingState.OPERATIONAL)) {
            tokenPassing.messageReceived(Mcast.systemFrom(datagram, at));
            delivery.deliverContiguous(window);
        }
    }
}
