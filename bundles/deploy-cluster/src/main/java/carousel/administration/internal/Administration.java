package carousel.administration.internal;

import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.common.group.PeerGroup;
import carousel.replacement.BundleReplacer;
import carousel.replacement.settings.ConfigurationWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.felix.service.command.CommandProcessor;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enables administration if this node's settings name a key. Without a key, the node joins no group and accepts no
 * requests.
 */
@Component(
        configurationPid = Settings.PID,
        service = {Administration.class, ConfigurationListener.class},
        immediate = true)
public final class Administration implements ConfigurationListener {
    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");

    /** How long to wait for a node's reply to one step of a change. Well above the timeout for starting a bundle. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

    private final BundleContext context;
    private final FrameworkBundles bundles;
    private final SynchronousBundleListener localBundles = this::bundleChanged;
    private volatile @Nullable CatalogueReplica participant;
    private volatile @Nullable Initiator initiator;
    private volatile String disabledReason = "";
    private volatile @Nullable Node node;

    @Activate
    public Administration(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Cpg cpg,
            @Reference Quorum quorum,
            @Reference ConfigurationAdmin admin,
            @Reference CommandProcessor processor,
            @Reference StoredBundles stored) {
        this.context = context;
        bundles = stored.bundles();
        Settings.unknownKeys(properties).forEach(problem -> LOG.warn("etc/{}.cfg: {}.", Settings.PID, problem));
        try {
            Settings settings = Settings.of(properties, StoredBundles.etc(context));
            AuthenticatedPeers peers =
                    new AuthenticatedPeers(cpg, settings.readKey(), this::names, PeerGroup::runLater);
            CatalogueReplica started = new CatalogueReplica(
                    peers,
                    stored.store(),
                    bundles,
                    new SharedConfigurations(context, admin, settings.groups()),
                    new RemoteCommands(processor, peers),
                    PeerGroup::runLater,
                    Runtime.getRuntime().maxMemory());
            context.addBundleListener(localBundles);
            started.start();
            participant = started;
            initiator = new Initiator(
                    peers,
                    started.catalogue(),
                    () -> quorum.state().quorate(),
                    System::currentTimeMillis,
                    STEP_TIMEOUT);
            LOG.info(
                    "Nodes that have the administration key {} may administer this node. This node's groups for"
                            + " shared settings are {}",
                    settings.key(),
                    settings.groups());
        } catch (AdministrationException e) {
            disabledReason = "Cluster-wide administration is disabled on this node: " + e.reason() + ".";
            if (properties.containsKey(Constants.SERVICE_PID)) {
                LOG.error("{}", disabledReason);
            }
        }
    }

    /** Starts the deployed applications only now, so that one which blocks in its start cannot keep the node down. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindNode(Node running) {
        node = running;
        CatalogueReplica current = participant;
        if (current != null) {
            current.startBundles();
        }
    }

    void unbindNode(Node stopped) {
        if (stopped.equals(node)) {
            node = null;
        }
    }

    @Deactivate
    void close() {
        context.removeBundleListener(localBundles);
        CatalogueReplica current = participant;
        if (current != null) {
            current.close();
        }
    }

    Initiator initiator() throws AdministrationException {
        Initiator current = initiator;
        if (current == null) {
            throw new AdministrationException(disabledReason);
        }
        return current;
    }

    /** Applies the shared configuration when a local configuration with the same PID is deleted. */
    @Override
    public void configurationEvent(ConfigurationEvent event) {
        if (event.getType() == ConfigurationEvent.CM_DELETED && !ConfigurationWriter.isBarrier(event.getPid())) {
            retry();
        }
    }

    /** Waits only briefly, because the names are merely for a message. */
    private NodeNames names() {
        Node running = node;
        return running == null
                ? NodeNames.NONE
                : running.status()
                        .thenApply(NodeNames::of)
                        .completeOnTimeout(NodeNames.NONE, 1, TimeUnit.SECONDS)
                        .exceptionally(failure -> NodeNames.NONE)
                        .join();
    }

    /**
     * Retries the deployed bundles that failed to start whenever a local bundle is started or uninstalled, because that
     * may supply a missing dependency or remove a conflict.
     */
    private void bundleChanged(BundleEvent event) {
        if ((event.getType() == BundleEvent.STARTED || event.getType() == BundleEvent.UNINSTALLED)
                && !FrameworkBundles.isDeployed(event.getBundle())
                && !BundleReplacer.isCopy(event.getBundle())
                && !bundles.isUpdating()) {
            retry();
        }
    }

    private void retry() {
        CatalogueReplica current = participant;
        if (current != null) {
            current.retry();
        }
    }
}
