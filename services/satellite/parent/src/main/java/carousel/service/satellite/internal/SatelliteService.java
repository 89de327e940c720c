package carousel.service.satellite.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.cpg.Cpg;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.LocalService;
import carousel.api.loop.EventLoop;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkCredentials;
import carousel.satellite.link.LinkSecurity;
import carousel.service.satellite.internal.config.SatelliteSettings;
import carousel.service.satellite.internal.reach.ParentHealth;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes this node a parent while its configuration names satellites. Use it on the event loop only. */
final class SatelliteService extends AbstractClusterService implements LocalService, LinkCredentials.Listener {
    static final int SERVICE_ID = 8;

    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    private final Cpg cpg;
    private final GroupRelay relay;
    private final Connections.OtherServices services;
    private final Dialler.Factory diallerFactory;

    private @Nullable ServiceContext node;
    /** The connections to satellites, or null while this node is not a parent. */
    private @Nullable Connections connections;

    private boolean hasSatellites;
    private boolean isWitness;

    private List<Integer> members = List.of();
    private RingId ring = RingId.NONE;

    SatelliteService(Cpg cpg, GroupRelay relay, Connections.OtherServices services, Dialler.Factory diallerFactory) {
        super(SERVICE_ID, "satellite", "carousel satellite service");
        this.cpg = cpg;
        this.relay = relay;
        this.services = services;
        this.diallerFactory = diallerFactory;
    }

    /** Returns the connections to satellites, or null while this node is not a parent. */
    @Nullable
    Connections connections() {
        return connections;
    }

    /** Returns this node's problems and its offer as a parent. The report is empty without configured satellites. */
    ServiceReport report() {
        if (connections != null) {
            return connections.report(isWitness);
        }
        return node != null && hasSatellites ? ParentHealth.withoutCredentials(isWitness) : ServiceReport.NONE;
    }

    @Override
    public void attach(ServiceContext context) {
        node = context;
        configure(context, context.control().configuration());
    }

    /** Applies a configuration. The node becomes a parent with the first configuration that names satellites. */
    private void configure(ServiceContext present, ClusterConfiguration configuration) {
        SatelliteSettings settings = SatelliteSettings.of(configuration);
        settings.problems().forEach(problem -> LOG.error("Ignoring an invalid part of corosync.conf: {}", problem));
        hasSatellites = !settings.satellites().isEmpty();
        isWitness = configuration.isWitness();
        Connections parent = connections;
        if (parent == null && !hasSatellites) {
            return;
        }
        if (parent == null) {
            try {
                Dialler dialler = diallerFactory.create(present.loop(), this);
                parent = new Connections(present, cpg, relay, dialler, services, settings);
            } catch (IOException e) {
                LOG.error("This node cannot be a parent of satellites: {}", e.getMessage());
                return;
            }
            parent.ringFormed(ring, members);
            connections = parent;
        } else {
            parent.configure(settings);
        }
        parent.loadCredentials(configuration);
    }

    @Override
    public void changed(LinkSecurity security) {
        Connections parent = connections;
        if (parent != null && node != null) {
            EventLoop loop = node.loop();
            parent.credentialsChanged();
            SatellitesValidator.setRunningParent(new SatellitesValidator.RunningParent(
                    security, () -> CompletableFuture.supplyAsync(parent::overview, loop)));
        }
    }

    /** Stops acting as a parent, because the credentials cannot be loaded. Other parents take the satellites. */
    @Override
    public void missing() {
        stopParent();
    }

    /** Moves the satellites away before the node stops. Call it repeatedly, until it returns true. */
    boolean prepareStop() {
        return connections == null || connections.prepareStop();
    }

    /** A witness is not installed to serve satellites, and is not given their join secret. */
    @Override
    public boolean needsCredentials() {
        return !isWitness;
    }

    @Override
    public void detach() {
        node = null;
        stopParent();
    }

    private void stopParent() {
        Connections parent = connections;
        connections = null;
        SatellitesValidator.setRunningParent(null);
        if (parent != null) {
            parent.close();
        }
    }

    /** Applies a reloaded corosync.conf. Changes to cmap keys are not handled, because none affects satellites. */
    @Override
    public void configurationReread(ReloadPlan change) {
        if (node != null) {
            configure(node, change.next());
        }
    }

    void broadcast(Frame frame) {
        if (connections != null) {
            connections.broadcast(frame);
        }
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> newMembers, RingId newRing) {
        members = List.copyOf(newMembers);
        ring = newRing;
        if (connections != null) {
            connections.ringFormed(ring, members);
        }
    }
}
