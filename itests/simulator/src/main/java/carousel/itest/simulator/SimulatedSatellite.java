package carousel.itest.simulator;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.JoinRequest;
import carousel.common.log.Futures;
import carousel.satellite.internal.AssembledSatellite;
import carousel.service.cpg.internal.AssembledCpg;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One incarnation of a satellite, with one member of the test group. */
final class SimulatedSatellite implements SatelliteView.Context {
    private final SimulatedSatellites satellites;
    private final AssembledSatellite satellite;
    private final CpgSession session;

    final int id;
    final SimulatedLoop loop;
    final SatelliteView view;

    SimulatedSatellite(int id, SimulatedLoop loop, SimulatedSatellites satellites) {
        this.id = id;
        this.loop = loop;
        this.satellites = satellites;
        AssembledCpg cpg = new AssembledCpg(Runnable::run);
        satellite = new AssembledSatellite(SimulatedSatellites.CLUSTER, id, loop, cpg.service());
        view = new SatelliteView(id, this);
        session = cpg.join(JoinRequest.of(SimulatedSatellites.GROUP).onLoop(loop), view);
        loop.execute(satellite::start);
    }

    /** Accepts a connection from a parent. */
    void arrived(SimulatedConnection.End end) {
        satellite.accept(end, new ChannelInboundHandlerAdapter());
    }

    /** Sends a message, unless the group rejects it. */
    void send(long number) {
        if (session.offer(ByteBuffer.allocate(Long.BYTES).putLong(0, number))) {
            view.noteSent(number);
        }
    }

    /** Sends a message as soon as the group accepts it. */
    void sendWhenPossible(long number) {
        view.noteSent(number);
        Futures.ignore(session.multicast(ByteBuffer.allocate(Long.BYTES).putLong(0, number)));
    }

    /** Makes the satellite's processes leave the group. */
    void leave() {
        satellite.stop();
    }

    /** Returns the parent's node id, or 0 if there is no parent. */
    int parentId() {
        return satellite.parentId();
    }

    boolean hasParent() {
        return satellite.parentId() != 0 && !satellite.isAlone();
    }

    @Override
    public @Nullable List<ParentView> parent() {
        return satellite.isAlone() ? null : satellites.views(satellite.parentId());
    }

    @Override
    public boolean isUndisturbed() {
        return satellites.isUndisturbed();
    }

    @Override
    public void violated(String text) {
        satellites.violated(text);
    }
}
