package carousel.administration.internal;

import carousel.administration.internal.Entry.Deployed;
import carousel.administration.internal.Entry.Setting;
import carousel.api.cpg.GroupMember;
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
 * Executes the requests of peers and keeps this node in the state that the catalogue describes.
 *
 * <p>A bundle change is on trial until it is adopted. A trial exists only in memory and ends if its initiator leaves,
 * so any failure, including a crash, rolls back to the catalogue. A peer receives the whole catalogue when it joins and
 * every change after that, so catalogues converge after a partition.
 */
final class Participant implements Peers.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");
    private static final Duration FETCH_PATIENCE = Duration.ofSeconds(20);
    private static final int CLOSE_SECONDS = 3;

    private record Trial(GroupMember initiator, Deployed change, ByteArrayOutputStream jar) {}

    private final Peers peers;
    private final Store store;
    private final Bundles bundles;
    private final Configurations configurations;
    private final RemoteLines lines;
    private final Catalogue catalogue = new Catalogue();
    private final ExecutorService worker = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "carousel-administration");
        thread.setDaemon(true);
        return thread;
    });

    // These fields are confined to the worker thread.
    private @Nullable Trial trial;
    /** The change on trial once this node has applied it; otherwise empty. */
    private List<Deployed> applied = List.of();

    private Map<String, String> bundleProblems = Map.of();
    private Map<String, String> configurationProblems = Map.of();
    private boolean isSaved = true;

    Participant(Peers peers, Store store, Bundles bundles, Configurations configurations, RemoteLines lines) {
        this.peers = peers;
        this.store = store;
        this.bundles = bundles;
        this.configurations = configurations;
        this.lines = lines;
    }

    /** Restores the stored bundles and configurations without waiting for a ring, and joins the peers. */
    void start() throws Refusal {
        catalogue.merge(store.open());
        later(() -> {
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
        later(() -> {
            configure();
            return bundleProblems.isEmpty() || trial != null ? Reply.DONE : runBundles();
        });
    }

    @Override
    public void arrived(GroupMember peer) {
        later(() -> {
            peers.tell(List.of(peer), new Request.Adopt(catalogue.entries()));
            return Reply.DONE;
        });
        retry(); // the peer may have a jar that is missing here
    }

    @Override
    public void left(GroupMember peer) {
        lines.cancelAll(peer);
        later(() -> trial != null && trial.initiator.equals(peer) ? end(trial) : Reply.DONE);
    }

    @Override
    public void requested(GroupMember sender, Request request, Consumer<Reply> reply) {
        if (request instanceof Request.Run run) {
            lines.run(sender, run, reply);
        } else if (request instanceof Request.Cancel cancel) {
            lines.cancel(sender, cancel.number());
        } else if (request instanceof Request.Fetch fetch) {
            // Not on the worker: two nodes that fetch from each other would deadlock.
            reply.accept(attempt(() -> Reply.of(store.piece(fetch.digest(), fetch.offset()))));
        } else {
            later(() -> answer(sender, request), reply);
        }
    }

    private Reply answer(GroupMember sender, Request request) throws Refusal, InterruptedException {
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
            throw new Refusal("the node was cut off meanwhile");
        } else if (request instanceof Request.Piece piece) {
            own.jar.writeBytes(Wire.array(piece.bytes()));
        } else if (request instanceof Request.Check) {
            store.keep(own.change.digest(), own.jar.toByteArray());
            bundles.check(own.change);
        } else if (request instanceof Request.Apply) {
            return apply(own.change);
        }
        return Reply.DONE;
    }

    private Reply begin(GroupMember initiator, Deployed change) throws Refusal {
        if (trial != null) {
            throw new Refusal("node " + Integer.toUnsignedString(trial.initiator.nodeId()) + " is changing "
                    + trial.change.name() + "; try again when that is over");
        }
        save(); // detect early if the disk cannot store the outcome
        trial = new Trial(initiator, change, new ByteArrayOutputStream());
        LOG.info(
                "Member {} {} {} {}",
                initiator,
                change.isRemoved() ? "undeploys" : "deploys",
                change.name(),
                change.version());
        return Reply.DONE;
    }

    private Reply apply(Deployed change) throws Refusal, InterruptedException {
        if (!catalogue.with(List.of(change)).entries().contains(change)) {
            throw new Refusal("a later change of this bundle has come in between");
        }
        applied = List.of(change);
        Reply others = runBundles();
        if (bundleProblems.containsKey(change.name()) || !(change.isRemoved() || bundles.isRunning(change))) {
            throw new Refusal(bundleProblems.getOrDefault(change.name(), "it is stopped"));
        }
        return others;
    }

    private Reply end(Trial ended) throws InterruptedException {
        if (!catalogue.entries().contains(ended.change)) {
            LOG.warn("The change of {} is taken back", ended.change.name());
        }
        trial = null;
        applied = List.of();
        return runBundles();
    }

    private Reply adopt(List<? extends Entry> entries) throws Refusal, InterruptedException {
        List<Entry> news = catalogue.merge(entries);
        try {
            if (!news.isEmpty() || !isSaved) {
                save();
            }
        } finally {
            follow(news); // apply even if the disk is full: peers resend the entries after a restart
        }
        Set<String> problems = new TreeSet<>();
        for (Entry entry : entries) {
            if (entry instanceof Setting setting && configurationProblems.containsKey(setting.pid())) {
                problems.add(configurationProblems.get(setting.pid()));
            }
        }
        return Reply.ofProblems(problems);
    }

    private void follow(List<Entry> news) throws InterruptedException {
        if (news.isEmpty()) {
            return;
        }
        peers.tell(peers.all(), new Request.Adopt(news));
        configure();
        if (news.stream().anyMatch(Deployed.class::isInstance)) {
            runBundles();
        }
    }

    private void save() throws Refusal {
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
        configurationProblems = configurations.follow(catalogue);
        logNew(before, configurationProblems);
    }

    /**
     * Runs the wanted bundles and reports only new errors. An existing error in another bundle must not cause a
     * rollback.
     */
    private Reply runBundles() throws InterruptedException {
        List<Deployed> wanted = catalogue.with(applied).bundles();
        // Delete unused jars first, because a full disk may be the reason for the rollback.
        if (trial == null && isSaved) {
            try {
                store.retain(wanted);
            } catch (Refusal e) {
                LOG.warn("Old jars stay: {}", e.reason());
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
        List<String> news = new ArrayList<>();
        now.forEach((name, problem) -> {
            if (!problem.equals(before.get(name))) {
                LOG.error("{}: {}", name, problem);
            }
            if (!before.containsKey(name)) {
                news.add(name + ": " + problem);
            }
        });
        return news;
    }

    /** Fetches a jar from the first peer that has an intact copy. Returns the reason on failure. */
    private Optional<String> fetch(String digest) throws InterruptedException {
        String problem = "no node in reach has its jar";
        for (GroupMember peer : peers.all()) {
            ByteArrayOutputStream jar = new ByteArrayOutputStream();
            Reply piece;
            do {
                piece = Objects.requireNonNull(
                        peers.ask(List.of(peer), new Request.Fetch(digest, jar.size()), FETCH_PATIENCE)
                                .get(peer));
                jar.writeBytes(Wire.array(piece.content()));
            } while (piece.content().hasRemaining() && jar.size() <= BundleFile.MAX_BYTES);
            try {
                if (piece.isDone()) {
                    store.keep(digest, jar.toByteArray());
                    return Optional.empty();
                }
            } catch (Refusal e) {
                problem = e.reason();
            }
        }
        return Optional.of(problem);
    }

    private void later(Callable<Reply> work) {
        later(work, unheard -> {});
    }

    private void later(Callable<Reply> work, Consumer<Reply> reply) {
        try {
            worker.execute(() -> reply.accept(attempt(work)));
        } catch (RejectedExecutionException e) {
            reply.accept(Reply.failed("the node is leaving"));
        }
    }

    private static Reply attempt(Callable<Reply> work) {
        try {
            return work.call();
        } catch (Refusal e) {
            return Reply.failed(e.reason());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.failed("the node is leaving");
        } catch (Exception e) {
            LOG.error("Administration has failed", e);
            return Reply.failed(e.toString());
        }
    }

    /** Leaves the group, which rolls back any change on trial. Deployed bundles keep running. */
    @Override
    public void close() {
        peers.close();
        worker.shutdown();
        try {
            var unused = worker.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        worker.shutdownNow();
    }
}
