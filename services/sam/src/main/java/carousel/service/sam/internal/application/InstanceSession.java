package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.api.totem.Lease;
import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import carousel.service.sam.internal.io.Child;
import carousel.service.sam.internal.io.ChildListener;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Speaks the SAM protocol with one process, across reconnections. Use only on the supervisor's event loop. */
public final class InstanceSession implements ChildListener {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Application settings;
    private final SupervisorContext context;
    private final Instance instance;
    private final Instance.Owner owner;

    /** The latest connection, from the instance itself or from one of its child processes. */
    private @Nullable Child child;

    /** The connection whose start request is waiting for quorum. */
    private @Nullable Child waiting;

    InstanceSession(Application settings, SupervisorContext context, Instance instance, Instance.Owner owner) {
        this.settings = settings;
        this.context = context;
        this.instance = instance;
        this.owner = owner;
    }

    public void connected(Child newChild) {
        child = newChild;
        Lease lease = context.lease().get();
        boolean isQuorate = context.isQuorate().getAsBoolean();
        if (lease.isRequired()) {
            newChild.send(quorumFrame(isQuorate, lease)); // first, so that the client never answers without the lease
        }
        ByteBuffer data = owner.data();
        newChild.send(new Frame(
                Kind.WELCOME,
                ByteBuffer.allocate(Long.BYTES + 2 + data.remaining())
                        .putLong(settings.intervalMillis())
                        .put((byte) (settings.publishesKeys() ? 1 : 0))
                        .put((byte) (isQuorate ? 1 : 0))
                        .put(data.duplicate())
                        .flip()));
    }

    @Override
    public void received(Child sender, Frame frame) {
        owner.statusPublisher().recordActivity();
        switch (frame.kind()) {
            case BEAT -> instance.beat();
            case START -> {
                if (!instance.isStopping()) {
                    start(sender);
                }
            }
            case STOP -> {
                waiting = null;
                instance.stopMonitoring();
                sender.send(Frame.done(Kind.STOP));
            }
            case STORE -> store(sender, frame.content());
            case FAIL -> owner.failureRequested();
            case HELLO, WELCOME, DONE, QUORUM, NOT_STORED -> reject(sender, "an unexpected " + frame.kind() + " frame");
        }
    }

    private void store(Child sender, ByteBuffer data) {
        if (data.remaining() > Frame.MAX_DATA_BYTES) {
            reject(sender, data.remaining() + " bytes to store, expected at most " + Frame.MAX_DATA_BYTES);
        } else {
            owner.store(data);
            sender.send(Frame.done(Kind.STORE));
        }
    }

    private void reject(Child sender, String what) {
        LOG.warn("Closing the connection of application {}, which sent {}.", settings.name(), what);
        sender.close();
    }

    private void start(Child sender) {
        if (settings.needsQuorum()) {
            instance.awaitQuorum();
            if (!context.mayStart().getAsBoolean()) {
                waiting = sender;
                return;
            }
        }
        instance.startMonitoring();
        sender.send(Frame.done(Kind.START));
    }

    /** Passes the quorum and the end of the lease to the application. */
    void sendQuorum(boolean isQuorate) {
        Child sender = child;
        if (sender != null) {
            // Read the lease first. A lease that is newer than the quorum might not cover that quorum's ring.
            Lease lease = context.lease().get();
            sender.send(quorumFrame(isQuorate && context.isQuorate().getAsBoolean(), lease));
        }
    }

    private static Frame quorumFrame(boolean isQuorate, Lease lease) {
        ByteBuffer content = ByteBuffer.allocate(1 + Long.BYTES).put((byte) (isQuorate ? 1 : 0));
        if (lease.isRequired()) {
            content.putLong(lease.endNanos());
        }
        return new Frame(Kind.QUORUM, content.flip());
    }

    void quorumChanged(boolean isQuorate) {
        Child starter = waiting;
        if (isQuorate && starter != null && context.mayStart().getAsBoolean()) {
            waiting = null;
            owner.statusPublisher().recordActivity(); // the cmap key last_updated went stale while waiting for quorum
            instance.startMonitoring();
            starter.send(Frame.done(Kind.START));
        }
    }
}
