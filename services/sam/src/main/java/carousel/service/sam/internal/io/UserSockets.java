package carousel.service.sam.internal.io;

import carousel.api.sam.Application;
import carousel.service.sam.internal.host.Account;
import carousel.service.sam.internal.host.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each application that runs as another user a directory with its own socket and a copy of the client library.
 * Only root can write there. Only that user can connect, and only on behalf of that application.
 */
public final class UserSockets implements ChildEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** Limits the file descriptors and the memory that an unprivileged application can take from the node. */
    private static final int MAX_CONNECTIONS = 8;

    private final LocalHost host;
    private final SupervisorLoop loop;
    private final Supplier<ChildAcceptor> supervisor;
    private final Map<String, ChildServer> servers = new HashMap<>();

    public UserSockets(LocalHost host, SupervisorLoop loop, Supplier<ChildAcceptor> supervisor) {
        this.host = host;
        this.loop = loop;
        this.supervisor = supervisor;
    }

    @Override
    public void open(Application application) throws IOException {
        if (!host.switchesUser(application)) {
            return;
        }
        String name = application.name();
        Account account = host.account(application);
        Path directory = host.runtimeDirectory(name);
        try {
            // Set all modes explicitly, because the node's umask may be stricter or wider.
            setMode(Files.createDirectories(directory.resolveSibling("")), "rwxr-xr-x");
            setMode(Files.createDirectories(directory), "rwxr-xr-x");
            Path library = directory.resolve(host.clientLibrary().getFileName());
            StateFiles.update(library, Files.readAllBytes(host.clientLibrary()));
            setMode(library, "rw-r--r--");
            ChildServer previous = servers.remove(name);
            if (previous != null) {
                previous.close();
            }
            ChildServer server = new ChildServer(directory, loop, acceptorFor(name));
            servers.put(name, server);
            server.restrictTo(account.userId(), MAX_CONNECTIONS);
        } catch (IOException e) {
            throw new IOException("its socket cannot be created in " + directory + " (" + e + ")", e);
        }
    }

    private ChildAcceptor acceptorFor(String name) {
        return (claimedName, instance, child) -> {
            if (!claimedName.equals(name)) {
                throw new IOException("the socket of " + name + " was used for another application");
            }
            return supervisor.get().connected(name, instance, child);
        };
    }

    private static void setMode(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    @Override
    public void remove(String name) {
        ChildServer server = servers.remove(name);
        if (server == null) {
            return;
        }
        server.close();
        Path directory = host.runtimeDirectory(name);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            LOG.debug("Cannot remove {}", directory, e);
        }
    }

    /** Rejects new connections. The other files stay for the applications that the next supervisor takes over. */
    public void closeSockets() {
        servers.values().forEach(ChildServer::close);
    }
}
