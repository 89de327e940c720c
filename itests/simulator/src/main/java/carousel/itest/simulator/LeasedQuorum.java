package carousel.itest.simulator;

import carousel.api.quorum.QuorumState;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.simulator.check.Stream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Connects the quorum service of one incarnation to its ring's lease. It reports each notification of the service to the
 * observers of the run, and queries the service whenever its answer may have changed.
 */
final class LeasedQuorum implements HostedServices {
    private final Simulation simulation;
    private final SimulatedNode node;
    private final VotingMember member;

    /** Observers are called later, because the service would swallow a violation that its listener throws. */
    private final Queue<QuorumState> notifications = new ArrayDeque<>();

    private boolean hasEnded;

    LeasedQuorum(Simulation simulation, SimulatedNode node, VotingMember member) {
        this.simulation = simulation;
        this.node = node;
        this.member = member;
        member.counter().quorum().track(state -> {
            notifications.add(state);
            simulation.afterMillis(0, this::observe); // for a notification from a timer of the service
        });
    }

    @Override
    public void leaseChanged(Lease lease) {
        observe(); // The old lease may have run out.
        member.leaseChanged(lease);
        observe();
    }

    private void observe() {
        if (hasEnded) {
            return;
        }
        while (!notifications.isEmpty()) {
            simulation.quorumNotified(node, notifications.remove());
        }
        simulation.queryQuorum(node);
    }

    @Override
    public void ringFormed(List<Integer> transitional, List<Integer> members, RingId ring) {
        observe();
    }

    @Override
    public void sent(Stream stream, int number) {}

    @Override
    public void delivered(Stream stream, int sender, int incarnation, int number) {
        if (stream == Stream.SYNCHRONISATION || !notifications.isEmpty()) {
            observe();
        }
    }

    @Override
    public void activate() {
        observe();
    }

    @Override
    public void synchronised() {
        observe();
    }

    @Override
    public void ended() {
        hasEnded = true;
    }
}
