package carousel.satellite.internal;

import carousel.api.process.ThreadPools;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.totem.RingId;
import carousel.common.listeners.OrderedListeners;
import carousel.satellite.link.Frame;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.LoggerFactory;

/** Mirrors the parent's quorum state. A satellite without a parent is not quorate. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = Quorum.class, immediate = true)
public final class SatelliteQuorum implements Quorum, ParentLink.Listener {
    private final ParentLink parent;
    private final OrderedListeners<QuorumListener> listeners =
            new OrderedListeners<>(ThreadPools.shared(), LoggerFactory.getLogger("SATELLITE"));

    /** Set on the event loop, read by any thread. */
    private volatile QuorumState state = QuorumState.UNDECIDED;

    @Activate
    public SatelliteQuorum(@Reference SatelliteRingFactory satellite) {
        parent = satellite.parent();
        parent.addListener(this);
    }

    @Deactivate
    void deactivate() {
        parent.removeListener(this);
    }

    @Override
    public void frameReceived(Frame frame) {
        if (frame instanceof Frame.Quorum quorum) {
            decided(quorum.state());
        } else if (frame instanceof Frame.Membership membership) {
            listeners.notifyEach(listener -> listener.membershipChanged(membership.change()));
        }
    }

    @Override
    public void parentDisconnected() {
        decided(QuorumState.UNDECIDED);
    }

    private void decided(QuorumState next) {
        state = next;
        listeners.notifyEach(listener -> listener.quorumChanged(next));
    }

    @Override
    public QuorumState state() {
        return state;
    }

    @Override
    public QuorumTrack track(QuorumListener listener) {
        bindListener(listener);
        return () -> unbindListener(listener);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindListener(QuorumListener listener) {
        QuorumState now = state;
        listeners.add(listener, first -> {
            if (!now.ring().equals(RingId.NONE)) {
                first.membershipChanged(new MembershipChange(now.ring(), now.members(), List.of(), List.of()));
            }
            first.quorumChanged(now);
        });
    }

    void unbindListener(QuorumListener listener) {
        listeners.remove(listener);
    }
}
