package carousel.itests.upgrade;

import carousel.api.cpg.Cpg;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/**
 * The only class of a bundle that keeps maps, a counter and locks in the directory {@code ledger} of the node's state
 * directory. It offers them as shell commands, and may use only the API of release 0.4.0, except in {@link #remember}.
 */
public final class LedgerBundle implements BundleActivator {
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    private volatile Optional<BundleContext> context = Optional.empty();
    private volatile Optional<Coordinator> coordinator = Optional.empty();
    private volatile Optional<LockHandle> lock = Optional.empty();

    static void write(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", "ledger");
        headers.putValue("Bundle-Activator", LedgerBundle.class.getName());
        headers.putValue("Import-Package", "carousel.api.cpg,carousel.blocks,org.osgi.framework");
        String file = LedgerBundle.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream content = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = Objects.requireNonNull(LedgerBundle.class.getResourceAsStream("/" + file))) {
            content.putNextEntry(new JarEntry(file));
            code.transferTo(content);
        }
    }

    @Override
    public void start(BundleContext bundle) {
        context = Optional.of(bundle);
        String[] functions = {"open", "append", "audit", "pad", "acquire", "held", "holder", "remember", "remembers"};
        bundle.registerService(
                Object.class,
                this,
                FrameworkUtil.asDictionary(Map.of("osgi.command.scope", "ledger", "osgi.command.function", functions)));
    }

    @Override
    public void stop(BundleContext bundle) {
        lock.ifPresent(LockHandle::close);
        coordinator.ifPresent(Coordinator::close);
    }

    /** Joins the group unless it has joined already, and returns the member's state. */
    public synchronized String open() {
        if (coordinator.isEmpty()) {
            BundleContext bundle = context.orElseThrow();
            Cpg cpg = bundle.getService(Objects.requireNonNull(bundle.getServiceReference(Cpg.class)));
            coordinator = Optional.of(Coordinator.builder(cpg)
                    .voters(1, 2, 3)
                    .dataDirectory(Path.of(bundle.getProperty("carousel.state"), "ledger"))
                    .open());
        }
        return coordinator.orElseThrow().status().state().name();
    }

    /** Takes the next number from the counter, and adds an entry for it. Every second entry is a transaction. */
    public void append() {
        long number = coordinator.orElseThrow().counter("next").incrementAndGet();
        DistributedMap<Long> entries = coordinator.orElseThrow().map("entries", Codec.LONG);
        String key = "entry" + number;
        if (number % 2 == 0) {
            entries.put(key, number);
        } else if (!coordinator
                .orElseThrow()
                .transaction()
                .ifAbsent(entries, key)
                .put(entries, key, number)
                .commit()) {
            throw new IllegalStateException(key + " exists already");
        }
    }

    /** Returns the counter's value and the number of intact entries. */
    public String audit() {
        long intact = coordinator.orElseThrow().map("entries", Codec.LONG).getByPrefix("").entrySet().stream()
                .filter(entry -> entry.getKey().equals("entry" + entry.getValue()))
                .count();
        return coordinator.orElseThrow().counter("next").get() + " " + intact;
    }

    /** Adds an entry with a time to live, which needs release 0.5.0. */
    public void remember(String key, long seconds) {
        coordinator.orElseThrow().map("expiring", Codec.LONG).put(key, seconds, Duration.ofSeconds(seconds));
    }

    public String remembers(String key) {
        return Boolean.toString(
                coordinator.orElseThrow().map("expiring", Codec.LONG).get(key).isPresent());
    }

    /** Grows the log by 2 MB. */
    public void pad() {
        for (int i = 0; i < 10; i++) {
            coordinator.orElseThrow().map("padding", Codec.BYTES).put("key", new byte[200_000]);
        }
    }

    /** Acquires a lock until the bundle stops, and returns the fencing token. */
    public String acquire(String name) throws InterruptedException {
        lock = coordinator.orElseThrow().lock(name).tryAcquire(LOCK_TIMEOUT);
        return Long.toString(lock.orElseThrow().fencingToken());
    }

    public String held() {
        return Boolean.toString(lock.orElseThrow().isHeld());
    }

    /** Returns the node id and the fencing token of a lock's holder. */
    public String holder(String name) {
        return coordinator
                .orElseThrow()
                .lock(name)
                .holder()
                .map(holder -> holder.nodeId() + " " + holder.fencingToken())
                .orElse("none");
    }
}
