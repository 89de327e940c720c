package carousel.launcher;

import carousel.text.ConfigLine;
import carousel.text.ConfigParser;
import carousel.text.value.Booleans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves optional bundles resolved until the node needs them.
 *
 * <p>The framework property {@code carousel.on-demand.SYMBOLIC-NAME} lists the words that start a bundle. Other bundles
 * pass texts, such as configuration values and shell commands, to a {@code Consumer<String>} service. With the property
 * {@code carousel.demand=wait}, it returns when the bundles have started. With {@code carousel.demand=background}, it
 * does not block, so the event loop may call it.
 *
 * <p>If a bundle also has the property {@code carousel.on-demand-file.SYMBOLIC-NAME}, the words in corosync.conf do not
 * start it. Instead, it starts with the node if that file exists, relative to the directory of corosync.conf.
 *
 * <p>A bundle starts on demand only once. From then on it is an ordinary bundle, which stays stopped if a user stops it.
 */
final class OnDemandBundles {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private static final String ENABLED = "carousel.on-demand";
    private static final String WORDS_PREFIX = "carousel.on-demand.";
    private static final String FILE_PREFIX = "carousel.on-demand-file.";
    private static final String WORDS_FOR_ALL = WORDS_PREFIX + "all";
    private static final long LOCK_TIMEOUT_SECONDS = 30;

    private final Map<String, String> properties;

    /** The bundles that have not started yet, in the order of their ids, with the words that start them. */
    private final Map<Bundle, Set<String>> waiting = new ConcurrentSkipListMap<>();

    /** The bundles for which a background thread has been started. */
    private final Set<Bundle> requested = ConcurrentHashMap.newKeySet();

    /** Held during a start, so that a second caller returns only after the bundle has registered its services. */
    private final ReentrantLock startLock = new ReentrantLock();

    /**
     * Creates an instance.
     *
     * @param properties the framework's properties; with an empty map, no bundle waits
     */
    OnDemandBundles(Map<String, String> properties) {
        boolean isDisabled = Booleans.isOff(properties.get(ENABLED));
        this.properties = isDisabled ? Map.of() : properties;
    }

    /** Returns false if the bundle must start with the node. Otherwise keeps it from starting until it is needed. */
    boolean postpone(Bundle bundle) throws BundleException {
        Set<String> words = words(properties.getOrDefault(WORDS_PREFIX + bundle.getSymbolicName(), ""));
        if (words.isEmpty()) {
            return false;
        }
        if (bundle.adapt(BundleStartLevel.class).isPersistentlyStarted()) {
            bundle.stop(); // The prebuilt bundle cache comes from a run with all bundles.
        }
        words.addAll(words(properties.getOrDefault(WORDS_FOR_ALL, "")));
        waiting.put(bundle, words);
        return true;
    }

    /**
     * Marks the bundles that corosync.conf names for starting. Call it before the framework starts, so that they start
     * at their start levels. If the file cannot be read, it marks all bundles, and the engine reports the problem.
     */
    void startConfigured(Path configuration) {
        if (waiting.isEmpty()) {
            return;
        }
        try {
            start(configured(configuration));
        } catch (IOException e) {
            LOGGER.debug("All bundles are started, because {} cannot be read", configuration, e);
            start(new ArrayList<>(waiting.keySet()));
        }
    }

    private List<Bundle> configured(Path configuration) throws IOException {
        List<Bundle> named = named(wordsIn(configuration));
        List<Bundle> needed = new ArrayList<>();
        for (Bundle bundle : waiting.keySet()) {
            String file = properties.get(FILE_PREFIX + bundle.getSymbolicName());
            if (file == null ? named.contains(bundle) : Files.exists(configuration.resolveSibling(file))) {
                needed.add(bundle);
            }
        }
        return needed;
    }

    /** Returns the words in the names and values of a corosync.conf, which show the features that it may use. */
    private static Set<String> wordsIn(Path configuration) throws IOException {
        Set<String> words = new HashSet<>();
        for (ConfigParser parser = ConfigurationPreview.open(configuration); parser.hasNext(); ) {
            ConfigLine line = parser.next();
            words.addAll(words(line.name() + " " + line.value()));
        }
        return words;
    }

    /** Splits a text into its runs of letters and digits. */
    private static Set<String> words(String text) {
        Set<String> words = new HashSet<>();
        int begin = 0;
        for (int end = 0; end <= text.length(); end++) {
            if (end == text.length() || !Character.isLetterOrDigit(text.charAt(end))) {
                if (end > begin) {
                    words.add(text.substring(begin, end));
                }
                begin = end + 1;
            }
        }
        return words;
    }

    /** Registers the two services, and watches for bundles that a user starts or uninstalls. */
    void register(BundleContext system) {
        system.addBundleListener((SynchronousBundleListener) this::bundleChanged);
        Consumer<String> wait = this::start;
        Consumer<String> background = this::startInBackground;
        system.registerService(Consumer.class, wait, FrameworkUtil.asDictionary(Map.of("carousel.demand", "wait")));
        system.registerService(
                Consumer.class, background, FrameworkUtil.asDictionary(Map.of("carousel.demand", "background")));
    }

    private void bundleChanged(BundleEvent event) {
        boolean isOrdinaryNow = event.getType() == BundleEvent.STARTED || event.getType() == BundleEvent.UNINSTALLED;
        // After a start on demand, the bundle is removed only when the other listeners have run too.
        if (isOrdinaryNow && !startLock.isHeldByCurrentThread()) {
            waiting.remove(event.getBundle());
        }
    }

    private void startInBackground(String text) {
        List<Bundle> named = named(words(text));
        // A burst of calls must not create a thread each, so only the first one for a bundle counts.
        named.removeIf(bundle -> !requested.add(bundle));
        if (!named.isEmpty()) {
            startThread(named);
        }
    }

    private void startThread(List<Bundle> bundles) {
        Thread thread = new Thread(() -> start(bundles), "carousel-on-demand");
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            LOGGER.debug("The start of the bundles {} waits for a thread", bundles, e);
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> startThread(bundles));
        }
    }

    private void start(String text) {
        start(named(words(text)));
    }

    private List<Bundle> named(Set<String> words) {
        List<Bundle> named = new ArrayList<>();
        for (Map.Entry<Bundle, Set<String>> entry : waiting.entrySet()) {
            if (!Collections.disjoint(words, entry.getValue())) {
                named.add(entry.getKey());
            }
        }
        return named;
    }

    private void start(List<Bundle> bundles) {
        if (bundles.isEmpty()) {
            return;
        }
        boolean isLocked = lock();
        try {
            for (Bundle bundle : bundles) {
                if (waiting.containsKey(bundle)) {
                    start(bundle);
                }
            }
        } finally {
            if (isLocked) {
                startLock.unlock();
            }
        }
    }

    /** Gives up after a timeout, because the caller may hold a lock of the framework that the other start needs. */
    private boolean lock() {
        try {
            return startLock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void start(Bundle bundle) {
        LOGGER.debug("Starting bundle {}, because it is needed", bundle.getSymbolicName());
        try {
            bundle.start();
        } catch (BundleException | IllegalStateException e) {
            LOGGER.error("bundle {} cannot be started: {}", bundle.getSymbolicName(), BundleInstaller.reason(e));
        } finally {
            waiting.remove(bundle);
        }
    }
}
