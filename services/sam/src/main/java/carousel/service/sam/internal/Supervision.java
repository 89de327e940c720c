package carousel.service.sam.internal;

import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.service.sam.internal.application.SupervisorContext;
import carousel.service.sam.internal.config.ConfigurationSection;
import carousel.service.sam.internal.host.LocalHost;
import carousel.service.sam.internal.host.LocalProbes;
import carousel.service.sam.internal.io.ChildServer;
import carousel.service.sam.internal.io.SupervisorLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A supervisor with its directory, socket and health probes. Use only on the supervisor's event loop. */
final class Supervision {
    private final LocalHost host;
    private final LocalProbes probes;
    private final Supervisor supervisor;
    private final ChildServer server;

    /** Prepares the directory and opens the socket for the applications. */
    Supervision(Path directory, SupervisorLoop loop, Supplier<@Nullable Icmap> map, BooleanSupplier isQuorate)
            throws IOException {
        host = new LocalHost(directory);
        probes = new LocalProbes(host);
        supervisor = new Supervisor(new SupervisorContext(loop, host, probes, map, isQuorate), host::javaCommand);
        try {
            server = new ChildServer(host.directory(), loop, supervisor);
        } catch (IOException e) {
            probes.close();
            throw e;
        }
    }

    Supervisor supervisor() {
        return supervisor;
    }

    void configure(ClusterConfiguration configuration) {
        supervisor.configure(ConfigurationSection.read(configuration, host::javaCommand));
    }

    /** Rejects new connections of applications. */
    void closeSocket() {
        server.close();
    }

    /** Stops the health probes. Call it after the event loop has stopped. */
    void closeProbes() {
        probes.close();
    }
}
