package carousel.replacement;

import carousel.api.internal.ServiceAttachments;
import carousel.common.lifecycle.TimedCall;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;

/**
 * One update with its rollback. While a provider's bundle is updated, an earlier version or a spare copy carries the
 * traffic, and the links check the new provider against it.
 *
 * <p>The shell can update its own bundle, and can then load no more of its classes. So the steps after the update use
 * only those classes of this package that the steps before it have used.
 */
final class BundleUpdate {
    /** How an update treats the bundles that use the updated ones, and what it requires of the new versions. */
    enum Mode {
        /** The users keep the old packages. */
        KEEP_WIRES,
        /** The users are restarted, and must work with the new versions. */
        REWIRE,
        /** Rewires, and accepts components and services in any state, because the versions have run here before. */
        REVERT
    }

    private final BundleReplacer replacer;
    private final BundleContext context;
    private final BundleHealth health;
    private final Map<Bundle, BundleJar> jars;
    private final Mode mode;
    private final Map<Bundle, BundleJar> previous = new HashMap<>();

    /** The bundles that have received their new content. */
    private final Set<Bundle> changed = new HashSet<>();

    /** The options that start each bundle which was running. */
    private final NavigableMap<Bundle, Integer> startOptions = new TreeMap<>();

    private final Map<Bundle, BundleParts> earlierParts = new HashMap<>();

    BundleUpdate(
            BundleReplacer replacer,
            BundleContext context,
            BundleHealth health,
            Map<Bundle, BundleJar> jars,
            Mode mode) {
        this.replacer = replacer;
        this.context = context;
        this.health = health;
        this.jars = jars;
        this.mode = mode;
    }

    void run() throws BundleException, IOException, InterruptedException {
        for (Bundle bundle : mode == Mode.KEEP_WIRES ? jars.keySet() : replacer.withUsers(jars.keySet())) {
            if ((bundle.getState() & (Bundle.ACTIVE | Bundle.STARTING)) != 0) {
                startOptions.put(
                        bundle,
                        Bundle.START_TRANSIENT
                                | (bundle.getState() == Bundle.ACTIVE ? 0 : Bundle.START_ACTIVATION_POLICY));
                earlierParts.put(bundle, health.parts(bundle));
            }
        }
        List<Bundle> rivals = rivals();
        try {
            for (Bundle bundle : jars.keySet()) {
                BundleJar content = replacer.contentOf(bundle);
                previous.put(bundle, content);
                startSpare(bundle, content);
            }
            requireSpaceOrRemoveSpares();
            for (Bundle rival : rivals) {
                replacer.suspend(rival);
            }
            applyOrRollBack();
        } finally {
            previous.values().forEach(BundleJar::close);
            resume(rivals);
        }
    }

    /** Returns the bundles whose services wait for an id of the updated ones. They would take it during the update. */
    private List<Bundle> rivals() throws InterruptedException {
        Set<Integer> slots = new HashSet<>();
        for (Bundle bundle : startOptions.keySet()) {
            health.attachments(bundle).stream()
                    .filter(service -> service.state() == ServiceAttachments.State.ATTACHED)
                    .forEach(service -> slots.add(service.slot()));
        }
        List<Bundle> rivals = new ArrayList<>();
        for (Bundle other : slots.isEmpty() ? new Bundle[0] : context.getBundles()) {
            if (other.getState() == Bundle.ACTIVE
                    && !startOptions.containsKey(other)
                    && health.attachments(other).stream().anyMatch(service -> slots.contains(service.slot()))) {
                rivals.add(other);
            }
        }
        return rivals;
    }

    private void resume(List<Bundle> rivals) {
        for (Bundle rival : rivals) {
            try {
                replacer.activate(rival, Bundle.START_TRANSIENT);
            } catch (BundleException e) {
                BundleReplacer.logRestartFailure(rival, e);
            }
        }
    }

    /** Rejects the update while the old versions still run. A rollback stores them again, next to the new ones. */
    private void requireSpaceOrRemoveSpares() throws BundleException, IOException {
        List<BundleJar> stored = new ArrayList<>(jars.values());
        stored.addAll(previous.values());
        try {
            replacer.requireSpace(stored);
        } catch (IOException e) {
            removeSpares(previous);
            throw e;
        }
    }

    private void startSpare(Bundle bundle, BundleJar content)
            throws BundleException, IOException, InterruptedException {
        if (!BundleHealth.hasProviders(bundle) || context.getBundle(BundleReplacer.spareLocation(bundle)) != null) {
            return;
        }
        for (Bundle earlier : replacer.predecessors(bundle)) {
            if (BundleHealth.hasProviders(earlier)
                    && health.providerFailure(earlier).isEmpty()) {
                return;
            }
        }
        replacer.requireSpace(List.of(content));
        try (InputStream in = Files.newInputStream(content.file())) {
            Bundle spare = context.installBundle(BundleReplacer.spareLocation(bundle), in);
            try {
                replacer.activate(spare, 0);
            } catch (BundleException e) {
                replacer.remove(spare); // A bundle that cannot run twice is updated like any other.
            }
        }
    }

    private void applyOrRollBack() throws BundleException, IOException, InterruptedException {
        try {
            apply(jars);
        } catch (BundleException | IOException failure) {
            Map<Bundle, BundleJar> restored = new TreeMap<>(previous);
            // A bundle that still has its content only needs a start, which takes no disk space.
            restored.keySet().retainAll(changed);
            try {
                apply(restored);
            } catch (BundleException | IOException e) {
                throw new BundleException(failure.getMessage() + "; the previous version fails too: " + e.getMessage());
            }
            removeSpares(previous);
            throw new BundleException(failure.getMessage() + "; the previous version was restored");
        }
        removeSpares(jars);
    }

    private void apply(Map<Bundle, BundleJar> contents) throws BundleException, IOException, InterruptedException {
        for (Map.Entry<Bundle, BundleJar> content : contents.entrySet()) {
            Bundle bundle = content.getKey();
            boolean isReplaced =
                    BundleReplacer.isOfDistribution(bundle) && !replacer.isShipped(bundle, content.getValue());
            if (startOptions.containsKey(bundle)) {
                replacer.suspend(bundle);
            }
            try (InputStream in = Files.newInputStream(content.getValue().file())) {
                bundle.update(in);
            } catch (BundleException e) {
                throw new BundleException("it cannot be installed: " + BundleReplacer.rootCause(e));
            }
            changed.add(bundle);
            TimedCall.setReplaced(bundle, isReplaced);
        }
        if (mode != Mode.KEEP_WIRES && !contents.isEmpty()) {
            for (Bundle user : startOptions.descendingKeySet()) {
                if (!BundleReplacer.isOfDistribution(user)) {
                    replacer.suspend(user);
                }
            }
            replacer.refresh(contents.keySet());
        }
        startAndCheck();
    }

    /** Starts all bundles before it checks any, because a component may need a service of a later bundle. */
    private void startAndCheck() throws BundleException, InterruptedException {
        List<String> failures = new ArrayList<>();
        for (Map.Entry<Bundle, Integer> start : startOptions.entrySet()) {
            try {
                replacer.activate(start.getKey(), start.getValue());
            } catch (BundleException e) {
                failures.add(describe(start.getKey(), e));
            }
        }
        if (!failures.isEmpty()) {
            throw new BundleException(failures.get(0));
        }
        for (Bundle bundle : startOptions.keySet()) {
            try {
                BundleParts earlier = earlierParts.getOrDefault(bundle, BundleParts.NONE);
                replacer.requireWorking(bundle, mode == Mode.REVERT ? health.parts(bundle) : earlier);
            } catch (BundleException e) {
                throw new BundleException(describe(bundle, e));
            }
        }
        for (Bundle bundle : startOptions.keySet()) {
            replacer.logStart(bundle);
        }
    }

    private String describe(Bundle bundle, BundleException failure) {
        return (jars.containsKey(bundle) ? "" : "the bundle " + bundle.getSymbolicName() + " needs it, but ")
                + failure.getMessage();
    }

    /** Keeps the distribution's version of a provider for later failures, unless other bundles could wire to it. */
    private void removeSpares(Map<Bundle, BundleJar> running) throws BundleException, IOException {
        for (Map.Entry<Bundle, BundleJar> content : running.entrySet()) {
            Bundle spare = context.getBundle(BundleReplacer.spareLocation(content.getKey()));
            if (spare != null
                    && (!BundleReplacer.isOfDistribution(content.getKey())
                            || !content.getValue().name().equals(spare.getSymbolicName())
                            || spare.getHeaders().get(Constants.EXPORT_PACKAGE) != null
                            || replacer.hasContent(spare, content.getValue()))) {
                replacer.remove(spare);
            }
        }
    }
}
