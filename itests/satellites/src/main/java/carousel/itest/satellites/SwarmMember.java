package carousel.itest.satellites;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.loop.EventLoop;
import carousel.itest.support.TestSatellite;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A satellite's member of one group. On the loop only. */
final class SwarmMember implements GroupListener {
    private final TestSatellite satellite;
    private final EventLoop loop;
    private final LongConsumer arrivals;
    private final Runnable onSendQueueAvailable;
    private @Nullable CpgSession session;
    private int members;
    private long receivedBytes;

    /**
     * Creates a member that has not joined yet.
     *
     * @param arrivals receives the number of each message
     * @param onSendQueueAvailable runs when a rejected message can be retried
     */
    SwarmMember(TestSatellite satellite, EventLoop loop, LongConsumer arrivals, Runnable onSendQueueAvailable) {
        this.satellite = satellite;
        this.loop = loop;
        this.arrivals = arrivals;
        this.onSendQueueAvailable = onSendQueueAvailable;
    }

    void join(String group) {
        session = satellite.cpg().join(JoinRequest.of(group).onLoop(loop), this);
    }

    /** Sends a message that starts with a number. Returns false if it was rejected. */
    boolean send(long number, int bytes) {
        CpgSession joined = session;
        return joined != null
                && joined.offer(ByteBuffer.allocate(Math.max(bytes, Long.BYTES)).putLong(0, number));
    }

    int members() {
        return members;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        receivedBytes += message.remaining();
        arrivals.accept(message.duplicate().getLong());
    }

    @Override
    public void sendQueueAvailable() {
        onSendQueueAvailable.run();
    }

    @Override
    public void membershipChanged(GroupChange change) {
        members = change.members().size();
    }
}
