package released;

import carousel.api.cpg.Cpg;
import carousel.blocks.Codec;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.nio.file.Path;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.service.log.LogReaderService;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.LoggerFactory;

/** Uses each API that carousel.embedded 0.8.0 put on an application's compile class path. It is only compiled. */
public final class Release08Program {
    public static void main(String[] members) throws BundleException {
        try (ClusterNode node = Carousel.cluster("orders").members(members).dataDirectory(Path.of("state")).start()) {
            node.map("prices", Codec.STRING).put("bread", "250");
            Bundle provider = node.install(Path.of("provider.jar"));
            provider.uninstall();
            new ServiceTracker<Cpg, Cpg>(node.context(), Cpg.class, null).open();
            node.service(LogReaderService.class)
                    .addLogListener(entry -> LoggerFactory.getLogger("orders").info(entry.getMessage()));
        }
    }
}
