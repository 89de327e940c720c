package carousel.itests.platform;

import carousel.api.service.ClusterService;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The component of an {@link EchoBundle}. Its command {@code NAME:ping} sends a message through
 * the ring, and prints the bundle's version when the message has returned.
 */
public final class EchoService implements ClusterService {
    private Map<String, ?> properties = Map.of();
    private volatile ServiceContext context;
    private volatile CompletableFuture<Void> echo = new CompletableFuture<>();

    /** The bundle does not contain this class. */
    private static final class Absent {}

    public void activate(Map<String, ?> componentProperties) throws InterruptedException {
        properties = componentProperties;
        if (has("THROWS_IN_ACTIVATE")) {
            throw new IllegalStateException("no database");
        }
        hangIf("HANGS_IN_ACTIVATE");
    }

    public void deactivate() throws InterruptedException {
        hangIf("HANGS_IN_DEACTIVATE");
    }

    private boolean has(String fault) {
        return fault.equals(properties.get("fault"));
    }

    private void hangIf(String fault) throws InterruptedException {
        if (has(fault)) {
            new CountDownLatch(1).await();
        }
    }

    /** Fails if the service is not attached, or if the ring is changing. */
    public String ping() throws Exception {
        ServiceContext node = context;
        if (node == null) {
            throw new IllegalStateException("The service is not attached.");
        }
        CompletableFuture<Void> returned = new CompletableFuture<>();
        echo = returned;
        node.loop().execute(() -> {
            if (!node.multicast(RequestHeader.message(id(), 0, RequestHeader.LENGTH), ByteBuffer.allocate(0))) {
                returned.completeExceptionally(new IllegalStateException("The node accepts no message now."));
            }
        });
        returned.get(10, TimeUnit.SECONDS);
        return (String) properties.get("version");
    }

    @Override
    public int id() {
        if (has("ID_THROWS")) {
            throw new IllegalStateException("no id");
        }
        return Integer.parseInt((String) properties.get("id"));
    }

    @Override
    public String name() {
        return (String) properties.get("osgi.command.scope");
    }

    @Override
    public void attach(ServiceContext node) {
        if (has("THROWS_IN_ATTACH")) {
            throw new IllegalStateException("no table");
        }
        if (has("LACKS_CLASS_IN_ATTACH")) {
            System.out.println(Absent.class.getName());
        }
        context = node;
    }

    @Override
    public void detach() {
        context = null;
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        if (senderNodeId == context.nodeId()) {
            echo.complete(null);
        }
    }
}
