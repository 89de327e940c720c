package carousel.ipc.internal.votequorum;

import carousel.api.config.QuorumConfiguration;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.api.node.Node;
import carousel.api.quorum.Votequorum;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves votequorum to libqb clients (ipc-wire 11). As in Corosync, the socket exists only with {@code quorum.provider:
 * corosync_votequorum}. A satellite always has the socket, because the provider is set in its parent's configuration.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class VotequorumIpcService implements IpcService {
    private static final Logger LOG = LoggerFactory.getLogger("VOTEQ");
    private static final int ID = 5;

    private final Votequorum votequorum;

    /** Guarded by this. */
    private @Nullable ServiceRegistration<IpcService> registration;

    /** Guarded by this. */
    private boolean deactivated;

    @Activate
    public VotequorumIpcService(BundleContext bundle, @Reference Votequorum votequorum, @Reference Node node) {
        this.votequorum = votequorum;
        CompletableFuture<Void> decided = node.configuration().thenAccept(configuration -> {
            if (configuration.quorum().provider() == QuorumConfiguration.Provider.VOTEQUORUM || isSatellite(bundle)) {
                register(bundle);
            }
        });
        node.delayStartUntil(decided);
        decided.exceptionally(e -> {
            LOG.debug("The node has stopped", e);
            return null;
        });
    }

    private static boolean isSatellite(BundleContext bundle) {
        ServiceReference<Votequorum> provider = bundle.getServiceReference(Votequorum.class);
        return provider != null && provider.getProperty("carousel.satellite") != null;
    }

    private void register(BundleContext bundle) {
        ServiceRegistration<IpcService> created = bundle.registerService(IpcService.class, this, null);
        synchronized (this) {
            if (!deactivated) {
                registration = created;
                return;
            }
        }
        created.unregister(); // the component was deactivated in the meantime
    }

    @Deactivate
    void deactivate() {
        ServiceRegistration<IpcService> registered;
        synchronized (this) {
            deactivated = true;
            registered = registration;
            registration = null;
        }
        if (registered != null) {
            registered.unregister();
        }
    }

    @Override
    public String name() {
        return "votequorum";
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public int smallestRequestBytes(int requestId) {
        return VotequorumRequests.minBytes(requestId);
    }

    @Override
    public IpcSession connected(IpcClient client) {
        return new VotequorumIpcSession(votequorum, client);
    }
}
