package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.administration.internal.CatalogueEntry.Setting;
import carousel.api.cpg.GroupMember;
import carousel.api.process.ThreadPools;
import carousel.common.group.PeerReply;
import carousel.common.group.RejoiningSession;
import carousel.common.wire.Encoder;
import carousel.replacement.BundleParts;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests of peers, and keeps this node's bundles and settings as the shared catalogue describes.
 *
 * <p>A bundle change is first applied on trial, in memory only. If its initiator leaves or falls silent before
 * committing it, or this node crashes, the node returns to the catalogue's state. A peer receives the whole catalogue
 * when it joins and every change after that, so catalogues converge after a partition.
 */
final class CatalogueReplica implements AuthenticatedPeers.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(20);
    private static final int CLOSE_SECONDS = 3;

    /** How long an applied change lasts without a request from its initiator, which sends one after each node. */
    static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(30);

    private record Trial(GroupMember initiator, Deployed change, ByteArrayOutputStream jar) {}

    private final AuthenticatedPeers peers;
    private final CatalogueStore store;
    private final BundleRunner bundles;
    private final Configurations configurations;
    private final RemoteCommands commands;
    private final RejoiningSession.Scheduler timer;
    private final long heapBytes;
    private final Catalogue catalogue = new Catalogue();
    private final ExecutorService worker = ThreadPools.single("carousel-administration");

    // These fields are confined to the worker thread.
    private @Nullable Trial trial;
    private long trialRenewals;
    private boolean hasTrialExpired;

    /** The uncommitted bundle change that this node has applied on trial. Empty if there is none. */
    private List<Deployed> applied = List.of();

    private Map<String, String> bundleProblems = Map.of();
    private Set<String> bundlesWithoutJar = Set.of();
    private Map<String, String> configurationProblems = Map.of();
    private boolean isSaved = true;

    CatalogueReplica(
            AuthenticatedPeers peers,
            CatalogueStore store,
            BundleRunner bundles,
            Configurations configurations,
            RemoteCommands commands,
            RejoiningSession.Scheduler timer,
            long heapBytes) {
        this.peers = peers;
        this.store = store;
        this.bundles = bundles;
        this.configurations = configurations;
        this.commands = commands;
        this.timer = timer;
        this.heapBytes = heapBytes;
    }

    /** Restores the stored configurations without waiting for a ring, and joins the peers. */
    void start() throws AdministrationException {
        catalogue.merge(store.open());
        submit(() -> {
            configure();
            return PeerReply.DONE;
        });
        peers.join(this);
    }

    /** Starts the stored bundles without waiting for a ring. */
    void startBundles() {
        submit(this::runBundles);
    }

    Catalogue catalogue() {
        return catalogue;
    }

    /** Retries failed bundles and restores the shared configurations. */
    void retry() {
        submit(() -> {
            configure();
            return bundleProblems.isEmpty() || trial != null ? PeerReply.DONE : runBundles();
        });
    }

    @Override
    public void joined(GroupMember peer) {
        submit(() -> {
            peers.sendOneWay(List.of(peer), new PeerRequest.Adopt(catalogue.entries()));
            return PeerReply.DONE;
        });
        retry(); // the peer may have a jar that is missing here
    }

    @Override
    public void left(GroupMember peer) {
        commands.cancelAll(peer);
        submit(() -> trial != null && trial.initiator.equals(peer) ? end(trial) : PeerReply.DONE);
    }

    @Override
    public void requested(GroupMember sender, PeerRequest request, Consumer<PeerReply> reply) {
        switch (request) {
            case PeerRequest.Run run -> commands.run(sender, run, reply);
            case PeerRequest.Cancel cancel -> commands.cancel(sender, cancel.number());
            case PeerRequest.Fetch fetch ->
                // Do not use the worker thread: two nodes that fetch jars from each other would deadlock.
                reply.accept(attempt(() -> PeerReply.of(store.readChunk(fetch.digest(), fetch.offset()))));
            default -> submit(() -> handle(sender, request), reply);
        }
    }

    private PeerReply handle(GroupMember sender, PeerRequest request)
            throws AdministrationException, InterruptedException {
        if (request instanceof PeerRequest.Latest) {
            if (trial != null && trial.initiator.equals(sender)) {
                renewTrial();
            }
            return PeerReply.of(new Encoder().putLong(catalogue.latestMillis()).toBuffer());
        } else if (request instanceof PeerRequest.Adopt adopt) {
            return adopt(adopt.entries());
        } else if (request instanceof PeerRequest.Inspect inspect) {
            return inspect(inspect.name());
        } else if (request instanceof PeerRequest.Begin begin) {
            return begin(sender, begin.change());
        }
        Trial own = trial != null && trial.initiator.equals(sender) ? trial : null;
        if (request instanceof PeerRequest.End end) {
            return own != null && own.change.revision().millis() == end.revisionMillis() ? end(own) : PeerReply.DONE;
        } else if (own == null) {
            throw new AdministrationException("the node was disconnected during the change; run the command again");
        } else if (request instanceof PeerRequest.Chunk chunk) {
            append(own.jar, chunk.bytes());
        } else if (request instanceof PeerRequest.Check) {
            store.saveJar(own.change.digest(), own.jar.toByteArray());
            bundles.check(own.change);
        } else if (request instanceof PeerRequest.Apply) {
            return apply(own.change);
        }
        return PeerReply.DONE;
    }

    private PeerReply begin(GroupMember initiator, Deployed change)
            throws AdministrationException, InterruptedException {
        if (trial != null) {
            throw new AdministrationException(peers.describe(trial.initiator) + " is changing " + trial.change.name()
                    + "; try again when it has finished");
        }
        if (change.isRemoved()) {
            bundles.checkRemoval(change);
        }
        runBundles(); // A bundle that has failed since the last change must not count against this one.
        save(); // reject the change now if the catalogue cannot be saved
        trial = new Trial(initiator, change, new ByteArrayOutputStream());
        LOG.info(
                "{} {} {} {}",
                peers.describe(initiator),
                change.isRemoved() ? "undeploys" : "deploys",
                change.name(),
                change.version());
        return PeerReply.DONE;
    }

    private PeerReply apply(Deployed change) throws AdministrationException, InterruptedException {
        if (!catalogue.with(List.of(change)).entries().contains(change)) {
            throw new AdministrationException("another command changed the deployment of this bundle in the meantime");
        }
        applied = List.of(change);
        renewTrial();
        if (!change.isRemoved()) {
            bundles.revive(change);
        }
        PeerReply others = runBundles();
        renewTrial(); // The time that the old version took to stop does not count against the new one.
        if (bundleProblems.containsKey(change.name()) || !(change.isRemoved() || bundles.isRunning(change))) {
            throw new AdministrationException(bundleProblems.getOrDefault(change.name(), "it is stopped"));
        }
        return others;
    }

    private void renewTrial() throws AdministrationException {
        if (hasTrialExpired) {
            throw new AdministrationException(
                    "the change was not confirmed within " + TRIAL_TIMEOUT.toSeconds() + " s");
        }
        long renewal = ++trialRenewals;
        timer.schedule(
                () -> submit(() -> renewal == trialRenewals ? expireTrial() : PeerReply.DONE), TRIAL_TIMEOUT.toNanos());
    }

    /** Undoes a change that may have halted the ring. Its jar stays, because the commit may already be in flight. */
    private PeerReply expireTrial() throws InterruptedException {
        if (catalogue.entries().containsAll(applied)) {
            return PeerReply.DONE;
        }
        LOG.warn(
                "Rolling back the change of bundle {}, because it was not confirmed within {} s",
                applied.get(0).name(),
                TRIAL_TIMEOUT.toSeconds());
        hasTrialExpired = true;
        applied = List.of();
        return runBundles(true);
    }

    private PeerReply end(Trial ended) throws InterruptedException {
        boolean isCommitted = catalogue.entries().contains(ended.change);
        boolean wasApplied = hasTrialExpired || !applied.isEmpty();
        if (!isCommitted) {
            LOG.warn("Rolling back the change of bundle {}, because it was not committed", ended.change.name());
        }
        trial = null;
        hasTrialExpired = false;
        applied = List.of();
        PeerReply others = runBundles(!isCommitted && wasApplied);
        String problem = bundleProblems.get(ended.change.name());
        return !isCommitted && wasApplied && problem != null
                ? PeerReply.failed("the previous version does not work: " + problem)
                : others;
    }

    private PeerReply adopt(List<? extends CatalogueEntry> entries)
            throws AdministrationException, InterruptedException {
        List<CatalogueEntry> adopted = catalogue.merge(entries);
        try {
            if (!adopted.isEmpty() || !isSaved) {
                save();
            }
        } finally {
            applyEntries(adopted); // even if saving failed: after a restart, peers resend the entries
        }
        if (adopted.isEmpty() && entries.stream().anyMatch(entry -> bundlesWithoutJar.contains(entry.subject()))) {
            runBundles(); // The sender may have just fetched the jar.
        }
        Set<String> problems = new TreeSet<>();
        for (CatalogueEntry entry : entries) {
            if (entry instanceof Setting setting && configurationProblems.containsKey(setting.pid())) {
                problems.add(configurationProblems.get(setting.pid()));
            }
        }
        return PeerReply.ofProblems(problems);
    }

    private void applyEntries(List<CatalogueEntry> adopted) throws InterruptedException {
        if (adopted.isEmpty()) {
            return;
        }
        peers.sendOneWay(peers.all(), new PeerRequest.Adopt(adopted));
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

    /** A bundle that only waits does not run. The content of the reply says what a waiting part needs. */
    private PeerReply inspect(String name) throws InterruptedException {
        Optional<Deployed> running = catalogue.bundle(name).filter(bundles::isRunning);
        if (running.isEmpty() || bundleProblems.containsKey(name)) {
            return PeerReply.failed(bundleProblems.getOrDefault(name, "it is stopped"));
        }
        BundleParts parts = bundles.parts(running.get());
        ByteBuffer needs = StandardCharsets.UTF_8.encode(parts.needs());
        return parts.isWaiting() ? new PeerReply(1, needs, "waiting: " + parts.needs()) : PeerReply.of(needs);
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
    private PeerReply runBundles() throws InterruptedException {
        return runBundles(false);
    }

    private PeerReply runBundles(boolean rollsBack) throws InterruptedException {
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
                fetch(bundle.digest())
                        .ifPresentOrElse(problem -> missing.put(bundle.name(), problem), () -> announceJar(bundle));
            }
        }
        bundlesWithoutJar = missing.keySet();
        Map<String, String> before = bundleProblems;
        bundleProblems = new TreeMap<>(rollsBack ? bundles.revert(wanted) : bundles.run(wanted));
        bundleProblems.putAll(missing);
        return PeerReply.ofProblems(logNew(before, bundleProblems));
    }

    /** Sends a committed entry again, so that the peers that have failed to fetch its jar try again. */
    private void announceJar(Deployed bundle) {
        if (catalogue.entries().contains(bundle)) {
            peers.sendOneWay(peers.all(), new PeerRequest.Adopt(List.of(bundle)));
        }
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
            try {
                ByteArrayOutputStream jar = new ByteArrayOutputStream();
                PeerReply chunk;
                do {
                    chunk = Objects.requireNonNull(
                            peers.request(List.of(peer), new PeerRequest.Fetch(digest, jar.size()), FETCH_TIMEOUT)
                                    .get(peer));
                    append(jar, chunk.content());
                } while (chunk.content().hasRemaining());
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

    private void append(ByteArrayOutputStream jar, ByteBuffer chunk) throws AdministrationException {
        BundleFile.requireCapacity((long) jar.size() + chunk.remaining(), heapBytes);
        jar.writeBytes(PeerFields.array(chunk));
    }

    private void submit(Callable<PeerReply> work) {
        submit(work, ignored -> {});
    }

    private void submit(Callable<PeerReply> work, Consumer<PeerReply> reply) {
        try {
            worker.execute(() -> reply.accept(attempt(work)));
        } catch (RejectedExecutionException e) {
            reply.accept(PeerReply.failed("the node is stopping"));
        }
    }

    private static PeerReply attempt(Callable<PeerReply> work) {
        try {
            return work.call();
        } catch (AdministrationException e) {
            return PeerReply.failed(e.reason());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return PeerReply.failed("the node is stopping");
        } catch (Exception e) {
            LOG.error("An administration request failed", e);
            return PeerReply.failed(e.toString());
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
