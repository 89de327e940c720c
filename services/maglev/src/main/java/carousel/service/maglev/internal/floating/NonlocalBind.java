package carousel.service.maglev.internal.floating;

import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import carousel.service.maglev.internal.common.host.Sysctl;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@code ip_nonlocal_bind} on for the IP versions of the floating addresses, so that a service can bind to an
 * address before this node owns it. Turns it off again only if a node has turned it on since the host booted.
 * Thread-safe. No method waits for a disk.
 */
public final class NonlocalBind {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final String FILE_NAME = "maglev_nonlocal_bind";
    private static final List<String> FAMILIES = List.of("ipv4", "ipv6");

    private final Path settings;
    private final Path bootId;
    private final Executor disk;

    /** The families whose setting a node has changed from 0 to 1. Guarded by this, as is {@link #file}. */
    private final Set<String> raised = new TreeSet<>();

    /** Keeps {@link #raised} across restarts of the node. */
    private @Nullable Path file;

    /** Orders the accesses to the file, and guards {@link #isLoaded}. */
    private final Object fileLock = new Object();

    private boolean isLoaded;

    /** {@code disk} runs the file I/O. */
    public NonlocalBind(Executor disk) {
        this(Sysctl.ROOT, Path.of("/proc/sys/kernel/random/boot_id"), disk);
    }

    NonlocalBind(Path settings, Path bootId, Executor disk) {
        this.settings = settings;
        this.bootId = bootId;
        this.disk = disk;
    }

    /** Reads in the background what an earlier node has changed. */
    public synchronized void useStateDirectory(Path directory) {
        file = directory.resolve(FILE_NAME);
        disk.execute(this::synchroniseFile);
    }

    /** Turns the setting on for these addresses, and returns an error message for each failure. */
    public synchronized List<String> allow(Collection<InetAddress> addresses) {
        List<String> errors = new ArrayList<>();
        for (String family : families(addresses)) {
            try {
                setting(family).ensure(1, name -> {
                    LOG.info("Set {} to 1, so that services can bind to a floating address on any node.", name);
                    if (raised.add(family)) {
                        disk.execute(this::synchroniseFile);
                    }
                });
            } catch (IOException e) {
                errors.add("Cannot set net." + family + ".ip_nonlocal_bind to 1, so a service that listens only on a"
                        + " floating address cannot start. Set it on the host or for the container, or make"
                        + " /proc/sys/net writable for the node.");
            }
        }
        return errors;
    }

    /** Gives the host its setting back for each IP version that none of these addresses has. */
    public synchronized void restoreExcept(Collection<InetAddress> addresses) {
        Set<String> needed = families(addresses);
        for (String family : FAMILIES) {
            if (!needed.contains(family) && raised.remove(family)) {
                disk.execute(this::synchroniseFile);
                try {
                    setting(family).ensure(0, name -> LOG.info("Set {} back to 0.", name));
                } catch (IOException e) {
                    LOG.warn("{}", e.getMessage());
                }
            }
        }
    }

    private static Set<String> families(Collection<InetAddress> addresses) {
        return addresses.stream()
                .map(address -> address instanceof Inet4Address ? "ipv4" : "ipv6")
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Sysctl setting(String family) {
        return new Sysctl(settings, family + "/ip_nonlocal_bind");
    }

    /** The file has the boot id, because a reboot resets the settings, and then one line for each family. */
    private void synchroniseFile() {
        Path path;
        synchronized (this) {
            path = file;
        }
        if (path == null) {
            return;
        }
        synchronized (fileLock) {
            try {
                String boot = Files.readAllLines(bootId).get(0);
                List<String> stored = read(path);
                List<String> lines = new ArrayList<>(List.of(boot));
                synchronized (this) {
                    if (!isLoaded && stored.contains(boot)) {
                        FAMILIES.stream().filter(stored::contains).forEach(raised::add);
                    }
                    lines.addAll(raised);
                }
                isLoaded = true;
                if (lines.size() == 1) {
                    Files.deleteIfExists(path);
                } else if (!lines.equals(stored)) {
                    AtomicFiles.writeVolatile(path, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
                }
            } catch (IOException e) {
                LOG.warn(
                        "Cannot update {}: {}. After a restart, the node may leave ip_nonlocal_bind on when the last"
                                + " floating address is removed.",
                        path,
                        FileErrors.reason(e));
            }
        }
    }

    private static List<String> read(Path path) throws IOException {
        try {
            return Files.readAllLines(path, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
