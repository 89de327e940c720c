package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.api.internal.NodeNames;
import carousel.itest.doubles.SimulatedGroup;
import carousel.replacement.BundleParts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;

/** The real protocol, store and shell, with notes in the place of a framework. */
public final class FakeNode implements BundleRunner, Configurations {
    static final String KEY = "the key";

    final AuthenticatedPeers peers;
    final CatalogueReplica participant;
    final Initiator initiator;
    final List<Runnable> timeouts = new CopyOnWriteArrayList<>();
    final Semaphore hanging = new Semaphore(0);
    final Semaphore interrupted = new Semaphore(0);
    volatile List<Deployed> running = List.of();
    volatile Map<String, Map<String, String>> configurations = Map.of();
    volatile boolean rejects;
    volatile boolean needsBundle;
    volatile Predicate<String> startsVersion = version -> true;
    volatile BooleanSupplier isQuorate;
    volatile Executor rejoins;
    volatile long clockMillis = 1000;

    private final int id;
    private final CatalogueStore store;
    private final List<String> events;
    private final CommandProcessorImpl shell = new CommandProcessorImpl();

    FakeNode(SimulatedGroup group, int id, String key, Path directory, List<String> events, long heapBytes)
            throws AdministrationException {
        this.id = id;
        this.events = events;
        isQuorate = () -> group.ring(id).stream().filter(member -> member <= 3).count() >= 2;
        rejoins = group.executor();
        store = new CatalogueStore(directory);
        List.of("note", "hang", "flood").forEach(command -> shell.addCommand("test", this, command));
        // The process id is the same after a restart, as in a container.
        peers = new AuthenticatedPeers(
                group.cpg(id, 1),
                key.getBytes(StandardCharsets.UTF_8),
                () -> NodeNames.NONE,
                (task, delayNanos) -> rejoins.execute(task));
        participant = new CatalogueReplica(
                peers,
                store,
                this,
                this,
                new RemoteCommands(shell, peers),
                (task, delayNanos) -> timeouts.add(task),
                heapBytes);
        initiator = initiator(Duration.ofSeconds(30));
        participant.start();
        participant.startBundles();
    }

    Initiator initiator(Duration timeout) {
        return new Initiator(
                peers, participant.catalogue(), () -> isQuorate.getAsBoolean(), () -> clockMillis, timeout);
    }

    public String note(String text) {
        events.add(text + " on " + id);
        return text + " on " + id;
    }

    public void hang() throws InterruptedException {
        hanging.release();
        try {
            new CountDownLatch(1).await();
        } finally {
            interrupted.release();
        }
    }

    public String flood() {
        return "x".repeat(2 * RemoteCommands.MAX_OUTPUT_BYTES);
    }

    /** Empty while nothing runs. */
    String version() {
        return running.stream().map(Deployed::version).collect(Collectors.joining());
    }

    @Override
    public void check(Deployed bundle) throws AdministrationException {
        events.add("check");
        if (rejects) {
            throw new AdministrationException("it is not signed");
        }
    }

    @Override
    public void checkRemoval(Deployed bundle) throws AdministrationException {
        if (needsBundle) {
            throw new AdministrationException("the node needs it");
        }
    }

    @Override
    public Map<String, String> run(List<Deployed> wanted) {
        Map<String, String> problems = new HashMap<>();
        for (Deployed bundle : wanted) {
            if (!isRunning(bundle)) {
                note(bundle.version());
                if (!store.has(bundle.digest()) || !startsVersion.test(bundle.version())) {
                    problems.put(bundle.name(), "it does not start");
                }
            }
        }
        running = wanted.stream()
                .filter(bundle -> !problems.containsKey(bundle.name()))
                .toList();
        return problems;
    }

    @Override
    public Map<String, String> revert(List<Deployed> wanted) {
        return run(wanted);
    }

    @Override
    public void revive(Deployed bundle) {}

    @Override
    public BundleParts parts(Deployed bundle) {
        return BundleParts.NONE;
    }

    @Override
    public boolean isRunning(Deployed bundle) {
        return running.contains(bundle);
    }

    @Override
    public Map<String, String> apply(Catalogue catalogue) {
        configurations = catalogue.configurations(id == 3 ? List.of("all", "web") : List.of("all"));
        return Map.of();
    }

    void close() {
        participant.close();
        shell.stop();
    }
}
