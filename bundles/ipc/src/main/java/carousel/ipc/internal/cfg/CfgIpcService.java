package carousel.ipc.internal.cfg;

import carousel.api.cfg.Cfg;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Serves cfg to libqb clients (ipc-wire 8) while the cfg service and the node are available. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CfgIpcService implements IpcService {
    private static final int ID = 1;
    private static final Version LAST_RELEASE_WITHOUT_WIRE_VERSION = Version.parse("3.1.10");

    private final Cfg cfg;
    private final CompletableFuture<Integer> nodeId;
    private final CompletableFuture<Byte> wireVersion;

    @Activate
    public CfgIpcService(@Reference(policyOption = ReferencePolicyOption.GREEDY) Cfg cfg, @Reference Node node) {
        this.cfg = cfg;
        nodeId = node.status().thenApply(NodeStatus::nodeId);
        wireVersion = node.configuration().thenApply(configuration -> wireVersion(configuration.keys()));
    }

    /** Returns the knet protocol version that the Corosync release named in {@code totem.corosync_release} reports. */
    static byte wireVersion(Map<String, String> keys) {
        String release = keys.get("totem.corosync_release");
        return (byte)
                (release != null && Version.parse(release).compareTo(LAST_RELEASE_WITHOUT_WIRE_VERSION) > 0 ? 1 : 0);
    }

    @Override
    public String name() {
        return "cfg";
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public int smallestRequestBytes(int requestId) {
        return CfgRequests.minBytes(requestId);
    }

    @Override
    public IpcSession connected(IpcClient client) {
        return new CfgIpcSession(cfg, nodeId, wireVersion, client);
    }
}
