package carousel.administration.internal;

import carousel.administration.internal.Entry.Deployed;
import carousel.administration.internal.Entry.Setting;
import carousel.api.cpg.GroupMember;
import carousel.api.process.DaemonThreads;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests of peers, and keeps this node's bundles and settings as the shared catalogue describes.
 *
 * <p>A bundle change is first applied on trial, in memory only. If its initiator leaves before committing it, or this
 * node crashes, the node returns to the catalogue's state. A peer receives the whole catalogue when it joins and every
 * change after that, so catalogues converge after a partition.
 */
final class Participant implements AuthenticatedPeers.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(20);
    private static final int CLOSE_SECONDS = 3;

    private record Trial(GroupMember initiator, Deployed change, ByteArrayOutputStream jar) {}

    private final AuthenticatedPeers peers;
    private final Store store;
    private final Bundles bundles;
    private final Configurations configurations;
    private final RemoteCommands commands;
    private final Catalogue catalogue = new Catalogue();
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(DaemonThreads.named("carousel-administration"));

    // These fields are confined to the worker thread.
    private @Nullable Trial trial;
    /** The uncommitted bundle change that this node has applied on trial. Empty if there is none. */
    private List<Deployed> applied = List.of();

    private Map<String, String> bundleProblems = Map.of();
    private Map<String, String> configurationProblems = Map.of();
    private boolean isSaved = true;

    Participant(
            AuthenticatedPeers peers,
            Store store,
            Bundles bundles,
            Configurations configurations,
            RemoteCommands commands) {
        this.peers = peers;
        this.store = store;
        this.bundles = bundles;
        this.configurations = configurations;
        this.commands = commands;
    }

    /** Restores the stored bundles and configurations without waiting for a ring, and joins the peers. */
    void start() throws AdministrationException {
        catalogue.merge(store.open());
        submit(() -> {
            configure();
            return runBundles();
        });
        peers.join(this);
    }

    Catalogue catalogue() {
        return catalogue;
    }

    /** Retries failed bundles and restores the shared configurations. */
    void retry() {
        submit(() -> {
            configure();
            return bundleProblems.isEmpty() || trial != null ? Reply.DONE : runBundles();
        });
    }

    @Override
    public void joined(GroupMember peer) {
        submit(() -> {
            peers.sendOneWay(List.of(peer), new Request.Adopt(catalogue.entries()));
            return Reply.DONE;
        });
        retry(); // the peer may have a jar that is missing here
    }

    @Override
    public void left(GroupMember peer) {
        commands.cancelAll(peer);
        submit(() -> trial != null && trial.initiator.equals(peer) ? end(trial) : Reply.DONE);
    }

    @Override
    public void requested(GroupMember sender, Request request, Consumer<Reply> reply) {
        if (request instanceof Request.Run run) {
            commands.run(sender, run, reply);
        } else if (request instanceof Request.Cancel cancel) {
            commands.cancel(sender, cancel.number());
        } else if (request instanceof Request.Fetch fetch) {
            // Do not use the worker thread: two nodes that fetch jars from each other would deadlock.
            reply.accept(attempt(() -> Reply.of(store.readChunk(fetch.digest(), fetch.offset()))));
        } else {
            submit(() -> handle(sender, request), reply);
        }
    }

    private Reply handle(GroupMember sender, Request request) throws AdministrationException, InterruptedException {
        if (request instanceof Request.Latest) {
            return Reply.of(new Wire().putLong(catalogue.latestMillis()).buffer());
        } else if (request instanceof Request.Adopt adopt) {
            return adopt(adopt.entries());
        } else if (request instanceof Request.Inspect inspect) {
            return inspect(inspect.name());
        } else if (request instanceof Request.Begin begin) {
            return begin(sender, begin.change());
        }
        Trial own = trial != null && trial.initiator.equals(sender) ? trial : null;
        if (request instanceof Request.End end) {
            return own != null && own.change.revision().millis() == end.revisionMillis() ? end(own) : Reply.DONE;
        } else if (own == null) {
            throw new AdministrationException("the node was disconnected during the change; run the command again");
        } else if (request instanceof Request.Chunk chunk) {
            own.jar.writeBytes(Wire.array(chunk.bytes()));
        } else if (request instanceof Request.Check) {
            store.saveJar(own.change.digest(), own.jar.toByteArray());
            bundles.check(own.change);
        } else if (request instanceof Request.Apply) {
            return apply(own.change);
        }
        return Reply.DONE;
    }

    private Reply begin(GroupMember initiator, Deployed change) throws AdministrationException {
        if (trial != null) {
            throw new AdministrationException("node " + Integer.toUnsignedString(trial.initiator.nodeId())
                    + " is changing " + trial.change.name() + "; try again when it has finished");
        }
        save(); // reject the change now if the catalogue cannot be saved
        trial = new Trial(initiator, change, new ByteArrayOutputStream());
        LOG.info(
                "Member {} {} {} {}",
                initiator,
                change.isRemoved() ? "undeploys" : "deploys",
                change.name(),
                change.version());
        return Reply.DONE;
    }

    private Reply apply(Deployed change) throws AdministrationException, InterruptedException {
        if (!catalogue.with(List.of(change)).entries().contains(change)) {
            throw new AdministrationException("another command changed the deployment of this bundle in the meantime");
        }
        applied = List.of(change);
        Reply others = runBundles();
        if (bundleProblems.containsKey(change.name()) || !(change.isRemoved() || bundles.isRunning(change))) {
            throw new AdministrationException(bundleProblems.getOrDefault(change.name(), "it is stopped"));
        }
        return others;
    }

    private Reply end(Trial ended) throws InterruptedException {
        if (!catalogue.entries().contains(ended.change)) {
            LOG.warn("Rolling back the change of bundle {}, because it was not committed", ended.change.name());
        }
        trial = null;
        applied = List.of();
        return runBundles();
    }

    private Reply adopt(List<? extends Entry> entries) throws AdministrationException, InterruptedException {
        List<Entry> adopted = catalogue.merge(entries);
        try {
            if (!adopted.isEmpty() || !isSaved) {
                save();
            }
        } finally {
            applyEntries(adopted); // even if saving failed: after a restart, peers resend the entries
        }
        Set<String> problems = new TreeSet<>();
        for (Entry entry : entries) {
            if (entry instanceof Setting setting && configurationProblems.containsKey(setting.pid())) {
                problems.add(configurationProblems.get(setting.pid()));
            }
        }
        return Reply.ofProblems(problems);
    }

    private void applyEntries(List<Entry> adopted) throws InterruptedException {
        if (adopted.isEmpty()) {
            return;
        }
        peers.sendOneWay(peers.all(), new Request.Adopt(adopted));
        configure();
        if (adopted.stream().anyMatch(Deployed.class::isInstance)) {
            runBundles();
        }
    }

    private void save() throws AdministrationException {
        isSaved = false;
        store.save(catalogue.entries());
        isSaved = true;
    }

    private Reply inspect(String name) {
        boolean runs = catalogue.bundle(name).filter(bundles::isRunning).isPresent();
        return runs && !bundleProblems.containsKey(name)
                ? Reply.DONE
                : Reply.failed(bundleProblems.getOrDefault(name, "it is stopped"));
    }

    private void configure() {
        Map<String, String> before = configurationProblems;
        configurationProblems = configurations.apply(catalogue);
        logNew(before, configurationProblems);
    }

    /**
     * Starts and stops bundles to match the deployed ones. Reports only new errors, so that a bundle that was already
     * failing does not cause the current change to be rolled back.
     */
    private Reply runBundles() throws InterruptedException {
        List<Deployed> wanted = catalogue.with(applied).bundles();
        // Delete unused jars first. This call may be rolling back a change that failed because the disk is full.
        if (trial == null && isSaved) {
            try {
                store.retain(wanted);
            } catch (AdministrationException e) {
                LOG.warn("Cannot delete the jars of bundles that are no longer deployed: {}", e.reason());
            }
        }
        Map<String, String> missing = new HashMap<>();
        for (Deployed bundle : wanted) {
            if (!bundles.isRunning(bundle) && !store.has(bundle.digest())) {
                fetch(bundle.digest()).ifPresent(problem -> missing.put(bundle.name(), problem));
            }
        }
        Map<String, String> before = bundleProblems;
        bundleProblems = new TreeMap<>(bundles.run(wanted));
        bundleProblems.putAll(missing);
        return Reply.ofProblems(logNew(before, bundleProblems));
    }

    private static List<String> logNew(Map<String, String> before, Map<String, String> now) {
        List<String> adopted = new ArrayList<>();
        now.forEach((name, problem) -> {
            if (!problem.equals(before.get(name))) {
                LOG.error("{}: {}", name, problem);
            }
            if (!before.containsKey(name)) {
                adopted.add(name + ": " + problem);
            }
        });
        return adopted;
    }

    /** Fetches a jar from the first peer that has an intact copy. Returns the reason on failure. */
    private Optional<String> fetch(String digest) throws InterruptedException {
        String problem = "no reachable node has its jar";
        for (GroupMember peer : peers.all()) {
            ByteArrayOutputStream jar = new ByteArrayOutputStream();
            Reply chunk;
            do {
                chunk = Objects.requireNonNull(
                        peers.request(List.of(peer), new Request.Fetch(digest, jar.size()), FETCH_TIMEOUT)
                                .get(peer));
                jar.writeBytes(Wire.array(chunk.content()));
            } while (chunk.content().hasRemaining() && jar.size() <= BundleFile.MAX_BYTES);
            try {
                if (chunk.isDone()) {
                    store.saveJar(digest, jar.toByteArray());
                    return Optional.empty();
                }
            } catch (AdministrationException e) {
                problem = e.reason();
            }
        }
        return Optional.of(problem);
    }

    private void submit(Callable<Reply> work) {
        submit(work, ignored -> {});
    }

    private void submit(Callable<Reply> work, Consumer<Reply> reply) {
        try {
            worker.execute(() -> reply.accept(attempt(work)));
        } catch (RejectedExecutionException e) {
            reply.accept(Reply.failed("the node is stopping"));
        }
    }

    private static Reply attempt(Callable<Reply> work) {
        try {
            return work.call();
        } catch (AdministrationException e) {
            return Reply.failed(e.reason());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.failed("the node is stopping");
        } catch (Exception e) {
            LOG.error("An administration request failed", e);
            return Reply.failed(e.toString());
        }
    }

    /** Leaves the group, which rolls back any uncommitted bundle change. Deployed bundles keep running. */
    @Override
    public void close() {
        peers.close();
        worker.shutdown();
        try {
            worker.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        worker.shutdownNow();
    }
}
