package carousel.itest.simulator.check;

import carousel.api.internal.totem.ConfigurationChange;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records the events of one incarnation of a node, and its position in the message order. */
public final class NodeLog {
    /** The node id. */
    public final int node;
    /** The number of times that the node was started before this incarnation. */
    public final int incarnation;

    final int maxMessages;
    final int windowSize;
    final SentMessages application = new SentMessages();
    final SentMessages synchronisation = new SentMessages();
    /** Whether it still runs. */
    boolean survived = true;

    /** The ring whose commit token it sent on last; datagrams carry its id. */
    @Nullable
    RingRecord committed;
    /** The ring of the last regular configuration. */
    @Nullable
    RingRecord installed;
    /** The transitional configuration, until the regular one follows. */
    @Nullable
    ConfigurationChange transitional;
    /** The position of the next message to deliver in the installed ring. */
    int next;
    /** The position after the last delivered message that every member must deliver. */
    int nextUncut;
    /** {@link #nextUncut} at the transitional configuration. */
    int positionBefore;

    long messagesAfter;
    long packetsAtInstallation;
    long packetsAtTransitional;
    /** The senders of which this node may have missed the first fragments of a message. */
    final Set<Integer> partlyReceived = new HashSet<>();
    /** The number of its own messages that the node has delivered. */
    int ownDelivered;

    boolean synchronised;
    /** Barriers of the running ring that were delivered. */
    final Set<Long> barriers = new HashSet<>();

    int sentThisVisit;
    /** {@link RingRecord#sent} when this node sent the token last. */
    long ringSentAtToken;
    /** Whether the node has received the token of its committed ring. */
    boolean hasVisited;
    /** aru of the token as it was received at the last visit. */
    int previousAru;
    /** The sequence number up to which the node may have discarded its copies of messages. */
    int released;

    private long views;
    private long deliveries;
    private @Nullable ConfigurationChange lastTransitional;
    private @Nullable ConfigurationChange lastRegular;

    NodeLog(int node, int incarnation, int maxMessages, int windowSize) {
        this.node = node;
        this.incarnation = incarnation;
        this.maxMessages = maxMessages;
        this.windowSize = windowSize;
    }

    /** How many rings it installed. */
    public long views() {
        return views;
    }

    /** How many messages of applications it delivered. */
    public long deliveries() {
        return deliveries;
    }

    /** The last configuration of a kind, if there was any. */
    public @Nullable ConfigurationChange last(ConfigurationChange.Kind kind) {
        return kind == ConfigurationChange.Kind.REGULAR ? lastRegular : lastTransitional;
    }

    void noteDelivery() {
        deliveries++;
    }

    void note(ConfigurationChange change) {
        if (change.kind() == ConfigurationChange.Kind.REGULAR) {
            lastRegular = change;
            views++;
        } else {
            lastTransitional = change;
        }
    }

    SentMessages sent(Stream stream) {
        return stream == Stream.APPLICATION ? application : synchronisation;
    }

    @Override
    public String toString() {
        return "node " + Integer.toUnsignedString(node)
                + (incarnation == 0 ? "" : " (start " + (incarnation + 1) + ")");
    }
}
