package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.quorum.QuorumState;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.service.ClusterService;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The parent's service without a framework and a network. */
public final class AssembledParent {
    private static final int BACKLOG_BYTES = 8 << 20;

    /** Receives the outcome of a connection attempt. */
    public interface ConnectListener {
        /** Reports the connected channel and its security handler. */
        void opened(Channel channel, ChannelHandler security);

        /** Reports that the attempt failed. */
        void failed(String reason);
    }

    /** Connects to satellites. */
    public interface Connector {
        /** Starts to connect to the satellite with this id. */
        void connect(int satellite, ConnectListener callback);
    }

    private final SatelliteService service;

    /** Creates a detached service. */
    public AssembledParent(Cpg cpg, GroupRelay relay, Supplier<QuorumState> quorum, Connector connector) {
        Dialler dialler = connection -> connector.connect(connection.satellite().nodeId(), new ConnectListener() {
            @Override
            public void opened(Channel channel, ChannelHandler security) {
                connection.opened(LinkChannel.of(channel, security, BACKLOG_BYTES, connection));
            }

            @Override
            public void failed(String reason) {
                connection.failed(reason);
            }
        });
        service = new SatelliteService(cpg, relay, quorum::get, (loop, listener) -> dialler);
    }

    /** Returns the service to attach to a node. */
    public ClusterService service() {
        return service;
    }

    /**
     * Returns this parent's view of each satellite's parent (0 for none), or an empty map if it is not running. Call on
     * the loop.
     */
    public Map<Integer, Integer> parents() {
        Connections connections = service.connections();
        Map<Integer, Integer> parents = new TreeMap<>();
        if (connections != null) {
            connections
                    .overview()
                    .satellites()
                    .forEach(satellite -> parents.put(satellite.nodeId(), satellite.parentId()));
        }
        return parents;
    }

    /** Requests a move, as the shell command does. Returns false if it is rejected. Call on the loop. */
    public boolean move(int satellite, int parent) {
        Connections connections = service.connections();
        if (connections == null) {
            return false;
        }
        try {
            connections.submit(RosterMessage.of(Kind.MOVE, parent, List.of(satellite)));
            return true;
        } catch (CorosyncException e) {
            return false;
        }
    }

    /** Returns the parent's problems and its offer. Call on the loop. */
    public ServiceReport report() {
        return service.report();
    }

    /** Returns the satellites as this running parent sees them. Call on the loop. */
    public SatelliteOverview overview() {
        return running().overview();
    }

    /** Sends the node's new quorum state to its satellites. Call on the loop. */
    public void quorumChanged(QuorumState state) {
        service.broadcast(new Frame.Quorum(state));
    }

    /** Drains or resumes a parent. Call on the loop. */
    public void setDraining(int parent, boolean isDraining) {
        running().submit(RosterMessage.of(isDraining ? Kind.DRAIN : Kind.RESUME, parent, List.of()));
    }

    /** Evens out the load, as the shell command does. Call on the loop. */
    public void spread() {
        running().submit(RosterMessage.of(Kind.SPREAD, 0, List.of()));
    }

    /** Advances the first phase of a clean stop, and returns whether it is over. Call on the loop. */
    public boolean prepareStop() {
        return service.prepareStop();
    }

    /** Removes a satellite's pin. Call on the loop. */
    public void unpin(int satellite) {
        running().unpin(satellite);
    }

    private Connections running() {
        return Objects.requireNonNull(service.connections(), "the parent is not running");
    }
}
