package carousel.ipc.internal.cmap;

import carousel.api.cmap.Cmap;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Serves cmap to libqb clients (ipc-wire 7) while the cmap service is available. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CmapIpcService implements IpcService {
    private final Cmap cmap;
    private final SharedState shared;

    @Activate
    public CmapIpcService(@Reference Cmap cmap) {
        this.cmap = cmap;
        shared = SharedState.of(cmap, Runtime.getRuntime().maxMemory());
    }

    @Override
    public String name() {
        return "cmap";
    }

    @Override
    public int id() {
        return 0;
    }

    @Override
    public int smallestRequestBytes(int requestId) {
        return CmapRequests.minBytes(requestId);
    }

    @Override
    public IpcSession connected(IpcClient client) {
        return new CmapIpcSession(cmap, shared, client);
    }
}
