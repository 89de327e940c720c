package carousel.itest.simulator.command;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.Trace;
import java.util.ArrayList;
import java.util.List;

/** Several traces as one. */
final class Traces implements Trace {
    private final List<Trace> traces = new ArrayList<>();

    void add(Trace trace) {
        traces.add(trace);
    }

    /** Attaches the traces, if there are any. A simulation without a trace runs faster. */
    void attachTo(Simulation simulation) {
        if (!traces.isEmpty()) {
            simulation.trace(this);
        }
    }

    @Override
    public void carried(int from, int to, byte[] datagram, long arrivalNanos, DatagramOutcome fate) {
        traces.forEach(trace -> trace.carried(from, to, datagram, arrivalNanos, fate));
    }

    @Override
    public void linkPacket(int from, int to, int link, String description, DatagramOutcome fate) {
        traces.forEach(trace -> trace.linkPacket(from, to, link, description, fate));
    }

    @Override
    public void noted(int node, String what) {
        traces.forEach(trace -> trace.noted(node, what));
    }

    @Override
    public void changed(int node, ConfigurationChange change) {
        traces.forEach(trace -> trace.changed(node, change));
    }

    @Override
    public void delivered(int node, int senderNodeId) {
        traces.forEach(trace -> trace.delivered(node, senderNodeId));
    }
}
