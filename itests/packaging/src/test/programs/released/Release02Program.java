package released;

import carousel.api.cpg.Cpg;
import carousel.blocks.ReplicatedMap;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.nio.file.Path;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.service.log.LogReaderService;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.LoggerFactory;

/** Uses each API that carousel.embedded 0.2.0 put on an application's compile class path. It is only compiled. */
public final class Release02Program {
    public static void main(String[] members) throws BundleException {
        try (ClusterNode node = Carousel.cluster("orders").members(members).state(Path.of("state")).join()) {
            ReplicatedMap.join(node.cpg(), "prices", 3, (key, value) -> {}).put("bread", "250").join();
            Bundle provider = node.install(Path.of("provider.jar"));
            provider.uninstall();
            new ServiceTracker<Cpg, Cpg>(node.context(), Cpg.class, null).open();
            node.service(LogReaderService.class)
                    .addLogListener(entry -> LoggerFactory.getLogger("orders").info(entry.getMessage()));
        }
    }
}
