package carousel.ipc.internal.cpg;

import carousel.api.cpg.Cpg;
import carousel.api.internal.os.SharedMemory;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.ipc.internal.message.ClientQuota;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Serves cpg to libqb clients (ipc-wire 9) while the CPG service and the node are available. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CpgIpcService implements IpcService {
    private static final int ID = 2;
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Cpg cpg;
    private final SharedMemory memory;
    private final CompletableFuture<Integer> nodeId;
    private final LargeGroups largeGroups = new LargeGroups();
    private final MappingQuota buffers = MappingQuota.ofSystem();
    private final ClientQuota iterations = Iteration.quota(Runtime.getRuntime().maxMemory());
    private final LongMessageBudget longMessages =
            new LongMessageBudget(Runtime.getRuntime().maxMemory());

    @Activate
    public CpgIpcService(@Reference Cpg cpg, @Reference Node node, @Reference SharedMemory memory) {
        this.cpg = cpg;
        this.memory = memory;
        nodeId = node.status().thenApply(NodeStatus::nodeId);
    }

    @Override
    public String name() {
        return "cpg";
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public int smallestRequestBytes(int requestId) {
        return CpgRequests.minBytes(requestId);
    }

    @Override
    public IpcSession connected(IpcClient client) {
        return new CpgIpcSession(
                cpg,
                new ZeroCopyBuffers(memory, SHARED_MEMORY, client.userId(), buffers),
                longMessages,
                largeGroups,
                iterations.open(client),
                nodeId,
                client);
    }
}
