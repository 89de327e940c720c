package carousel.service.satellite.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupRelay;
import carousel.api.quorum.QuorumState;
import carousel.api.service.ClusterService;
import carousel.satellite.link.LinkChannel;
import carousel.service.satellite.internal.RosterMessage.Kind;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The parent's service without a framework and a network. */
public final class AssembledParent {
    private static final int BACKLOG_BYTES = 8 << 20;

    /** Told what comes of a call. */
    public interface ConnectListener {
        /** The connection is made, with what seals it. */
        void opened(Channel channel, ChannelHandler security);

        /** It is not. */
        void failed(String reason);
    }

    /** Connects to satellites. */
    public interface Connector {
        /** Begins to connect to a satellite by its id. */
        void connect(int satellite, ConnectListener callback);
    }

    private final SatelliteService service;

    /** One that is in no node yet. */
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

    /** For whoever runs it. */
    public ClusterService service() {
        return service;
    }

    /** Who has which satellite by its word, 0 for nobody; empty when it does not run. On the loop. */
    public Map<Integer, Integer> parents() {
        Connections connections = service.connections();
        Map<Integer, Integer> parents = new TreeMap<>();
        if (connections != null) {
            connections.assignments().forEach((satellite, parent) -> parents.put(satellite.nodeId(), parent));
        }
        return parents;
    }

    /** Asks for a satellite to be moved, as the command does; without effect when there is no such parent now. On the loop. */
    public void move(int satellite, int parent) {
        Connections connections = service.connections();
        if (connections != null && connections.isParent(parent)) {
            connections.submit(RosterMessage.of(Kind.MOVE, parent, List.of(satellite)));
        }
    }
}
