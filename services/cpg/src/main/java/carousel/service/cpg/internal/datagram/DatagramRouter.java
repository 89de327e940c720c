package carousel.service.cpg.internal.datagram;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.knet.Channel;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries datagrams between the local sessions, the links and this node's satellites. On a satellite, the channel leads
 * to the parent. Use it on the event loop only, unless a method is marked as thread-safe.
 *
 * <p>A datagram is delivered only if its sender is a member of the group, and only a ring node itself can send in its
 * name.
 */
public final class DatagramRouter {
    /** The groups as this node sees them. */
    public interface Groups {
        boolean isMember(GroupName group, GroupMember member);

        /** Passes a payload to the recipient's listener, or drops it if there is none or it has fallen behind. */
        void deliverDatagram(GroupName group, GroupMember sender, GroupMember recipient, ByteBuffer payload);
    }

    /** The satellites whose parent is this node. */
    public interface Satellites {
        /** Returns whether a process of one of these satellites has joined the group, and has not asked to leave. */
        boolean hasJoined(GroupName group, GroupMember process);

        /** Sends a datagram to a satellite. Returns false if this node is not its parent. */
        boolean forwardDatagram(int nodeId, ByteBuffer datagram);
    }

    private static final Logger LOG = SubsystemLog.of("CPG");

    /** The limit of the datagrams that wait for the event loop. Further ones are dropped. */
    private static final int MAX_QUEUED_BYTES = 4 << 20;

    private static final int TASK_OVERHEAD_BYTES = 256;

    /** A route expires, because a satellite that sends nothing may have changed its parent. */
    private static final long ROUTE_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The node through which a satellite's last datagram arrived. */
    private record Route(int parentId, long learnedNanos) {}

    private final Groups groups;
    private final Satellites satellites;
    private final Map<Integer, Route> routes = new HashMap<>();

    private volatile @Nullable Attachment attachment;
    private volatile boolean isSupported;

    private List<Integer> ringMembers = List.of();
    private @Nullable GroupName lastGroup;
    private @Nullable ByteBuffer sendBuffer;

    /** The state that lasts until the node stops. A task that outlives it finds the channel closed. */
    private static final class Attachment {
        final ServiceContext node;
        final AtomicInteger queuedBytes = new AtomicInteger();
        boolean isOpenAttempted;

        @Nullable
        Channel channel;

        Attachment(ServiceContext node) {
            this.node = node;
        }
    }

    public DatagramRouter(Groups groups, Satellites satellites) {
        this.groups = groups;
        this.satellites = satellites;
    }

    public void attach(ServiceContext node) {
        attachment = new Attachment(node);
    }

    public void detach() {
        Attachment attached = attachment;
        attachment = null;
        if (attached != null && attached.channel != null) {
            attached.channel.close();
            attached.channel = null;
        }
        ringMembers = List.of();
        routes.clear();
    }

    /** Opens the channel, unless that has been tried since the node started. Returns {@link #isSupported}. */
    public boolean open() {
        Attachment attached = attachment;
        if (attached != null && !attached.isOpenAttempted) {
            attached.isOpenAttempted = true;
            try {
                attached.channel = attached.node.control().openChannel(CpgWireFormat.DATAGRAM_CHANNEL, this::received);
            } catch (IllegalStateException e) {
                LOG.warn(
                        "Process groups cannot use datagrams on this node, because another service has opened knet"
                                + " channel {}. Let that service use another channel, and restart the node.",
                        CpgWireFormat.DATAGRAM_CHANNEL);
            }
            updateSupport(attached);
        }
        return isSupported;
    }

    /** Records a new ring. Call it before the sessions are notified, because {@link #isSupported} can change. */
    public void ringActivated(List<Integer> members) {
        ringMembers = members;
        routes.values().removeIf(route -> !members.contains(route.parentId()));
        Attachment attached = attachment;
        if (attached != null && attached.isOpenAttempted) {
            updateSupport(attached);
        }
    }

    private void updateSupport(Attachment attached) {
        isSupported = attached.channel != null && attached.channel.isSupported();
    }

    /** Returns whether the channel carries datagrams, or false before the first {@link #open}. Thread-safe. */
    public boolean isSupported() {
        return isSupported;
    }

    /** Sends a payload of at most {@link CpgSession#MAX_DATAGRAM_BYTES}, which must not change later. Thread-safe. */
    public void send(GroupName group, GroupMember sender, GroupMember recipient, ByteBuffer payload) {
        Attachment attached = attachment;
        if (attached == null) {
            return;
        }
        // A local recipient is called in a later task, because the caller may hold a lock. Queued datagrams go first.
        if (attached.node.loop().inEventLoop()
                && recipient.nodeId() != sender.nodeId()
                && attached.queuedBytes.get() == 0) {
            sendNow(attached, group, sender, recipient, payload);
            return;
        }
        ByteBuffer kept = payload.slice();
        int sizeBytes = kept.remaining() + TASK_OVERHEAD_BYTES;
        boolean isQueued = attached.queuedBytes.addAndGet(sizeBytes) <= MAX_QUEUED_BYTES
                && attached.node.loop().tryExecute(() -> {
                    attached.queuedBytes.addAndGet(-sizeBytes);
                    sendNow(attached, group, sender, recipient, kept);
                });
        if (!isQueued) {
            attached.queuedBytes.addAndGet(-sizeBytes);
        }
    }

    private void sendNow(
            Attachment attached, GroupName group, GroupMember sender, GroupMember recipient, ByteBuffer payload) {
        if (attached.channel == null || !groups.isMember(group, sender)) {
            return;
        }
        if (sendBuffer == null) {
            sendBuffer = ByteBuffer.allocate(DatagramFormat.MAX_BYTES);
        }
        ByteBuffer datagram = DatagramFormat.encode(sendBuffer, group, sender, recipient, payload);
        if (!deliverHere(attached, group, sender, recipient, datagram)) {
            transmit(attached, group, recipient, datagram);
        }
    }

    /** Routes a datagram from one of this node's satellites, if it comes from a process of that satellite. */
    public void receivedFromSatellite(int satelliteId, ByteBuffer datagram) {
        Attachment attached = attachment;
        if (attached == null || !isValid(satelliteId, datagram)) {
            return;
        }
        GroupName group = group(datagram);
        GroupMember sender = DatagramFormat.sender(datagram);
        GroupMember recipient = DatagramFormat.recipient(datagram);
        if (sender.nodeId() == satelliteId
                && satellites.hasJoined(group, sender)
                && groups.isMember(group, sender)
                && !deliverHere(attached, group, sender, recipient, datagram)) {
            transmit(attached, group, recipient, datagram);
        }
    }

    private void received(int hostId, ByteBuffer datagram) {
        Attachment attached = attachment;
        if (attached == null || !isValid(hostId, datagram)) {
            return;
        }
        GroupName group = group(datagram);
        GroupMember sender = DatagramFormat.sender(datagram);
        if (sender.nodeId() == attached.node.nodeId() || !groups.isMember(group, sender)) {
            return;
        }
        if (sender.nodeId() != hostId && !isSatellite(attached)) {
            if (ringMembers.contains(sender.nodeId())) {
                LOG.debug(
                        "Dropped a datagram from node {} in the name of {}", Integer.toUnsignedString(hostId), sender);
                return;
            }
            routes.put(sender.nodeId(), new Route(hostId, attached.node.loop().nanoTime()));
        }
        // A datagram for another node is not passed on, so it cannot circulate.
        var _ = deliverHere(attached, group, sender, DatagramFormat.recipient(datagram), datagram);
    }

    /** Delivers a datagram if its recipient is on this node or on one of its satellites. Otherwise returns false. */
    private boolean deliverHere(
            Attachment attached, GroupName group, GroupMember sender, GroupMember recipient, ByteBuffer datagram) {
        if (recipient.nodeId() == attached.node.nodeId()) {
            groups.deliverDatagram(group, sender, recipient, DatagramFormat.copyPayload(datagram));
            return true;
        }
        return satellites.forwardDatagram(recipient.nodeId(), datagram);
    }

    private void transmit(Attachment attached, GroupName group, GroupMember recipient, ByteBuffer datagram) {
        Channel channel = attached.channel;
        if (channel == null || !groups.isMember(group, recipient)) {
            return;
        }
        if (ringMembers.contains(recipient.nodeId()) || isSatellite(attached)) {
            channel.unicast(recipient.nodeId(), datagram);
            return;
        }
        Route route = routes.get(recipient.nodeId());
        if (route != null && attached.node.loop().nanoTime() - route.learnedNanos() < ROUTE_LIFETIME_NANOS) {
            channel.unicast(route.parentId(), datagram);
        } else {
            channel.broadcast(datagram); // Only the satellite's parent passes it on.
        }
    }

    private boolean isSatellite(Attachment attached) {
        return !ringMembers.contains(attached.node.nodeId());
    }

    private static boolean isValid(int sourceId, ByteBuffer datagram) {
        boolean isValid = DatagramFormat.isValid(datagram);
        if (!isValid) {
            LOG.debug("Dropped a malformed datagram from node {}", Integer.toUnsignedString(sourceId));
        }
        return isValid;
    }

    /** Returns a datagram's group. The name is cached, because consecutive datagrams usually share it. */
    private GroupName group(ByteBuffer datagram) {
        GroupName group = lastGroup;
        if (group == null || !DatagramFormat.isFor(datagram, group)) {
            group = DatagramFormat.group(datagram);
            lastGroup = group;
        }
        return group;
    }
}
