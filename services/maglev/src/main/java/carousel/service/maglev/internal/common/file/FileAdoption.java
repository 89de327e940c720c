package carousel.service.maglev.internal.common.file;

import carousel.api.cpg.GroupMember;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.agreement.BalancerMessages;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.FileReport;
import carousel.service.maglev.internal.common.agreement.Overlay;
import carousel.service.maglev.internal.common.agreement.StateAgreement;
import carousel.service.maglev.internal.common.config.Capacity;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.MapKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the keys of corosync.conf once all balancers have read the same ones, whether by a reload or by a restart.
 * Use only on the event loop.
 *
 * <p>The proposal is an ordinary change, so the balancers agree on the keys even if their copies of the {@link Overlay}
 * differ.
 */
public final class FileAdoption {
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_NAMED_KEYS = 5;

    private final LocalSection section;
    private final BooleanSupplier isQuorate;
    private final Consumer<ByteBuffer> group;
    private final Capacity capacity;
    private final LoopTimer proposal;
    private final Map<GroupMember, FileReport> reports = new HashMap<>();
    private List<GroupMember> members = List.of();
    private @Nullable StateAgreement agreement;
    private Overlay overlay = Overlay.between(0, new TreeMap<>(), new TreeMap<>());

    /** See {@link FileReport}. */
    private boolean isCurrent;

    private boolean hasReread;

    /** The keys that this node's file had when it was last read. */
    private SortedMap<String, String> file;

    /** The state from which {@link #pending} was computed, or null if it must be computed again. */
    private @Nullable AgreedState evaluated;

    /** The changes that would make the agreed keys those of this node's file. */
    private SortedMap<String, Optional<String>> pending = new TreeMap<>();

    /** The limit that the {@link #pending} changes would exceed on this node. */
    private Optional<String> excess = Optional.empty();

    public FileAdoption(
            LocalSection section,
            EventLoop loop,
            BooleanSupplier isQuorate,
            Consumer<ByteBuffer> group,
            Capacity capacity) {
        this.capacity = capacity;
        this.section = section;
        this.isQuorate = isQuorate;
        this.group = group;
        file = section.keys();
        proposal = loop.newTimer(this::propose);
    }

    /**
     * Returns the keys that this node offers when it joins the group.
     *
     * @param mapKeys the keys in cmap. They differ from the file's if only the service has restarted, or if a client
     *     has set them
     */
    public SortedMap<String, String> initialKeys(SortedMap<String, String> mapKeys) {
        Overlay stored = section.overlay();
        hasReread = mapKeys.equals(file);
        if (stored != null && hasReread) {
            overlay = stored;
            return withHashKey(stored.applyTo(withoutHashKey(file)), file.get(MapKeys.HASH_KEY));
        }
        overlay = stored == null
                ? Overlay.between(0, withoutHashKey(file), withoutHashKey(mapKeys))
                : Overlay.between(stored.version(), stored.base(), withoutHashKey(mapKeys));
        return new TreeMap<>(mapKeys);
    }

    private static SortedMap<String, String> withoutHashKey(SortedMap<String, String> keys) {
        return withHashKey(keys, null);
    }

    private static SortedMap<String, String> withHashKey(SortedMap<String, String> keys, @Nullable String hashKey) {
        return MapKeys.changed(keys, Map.of(MapKeys.HASH_KEY, Optional.ofNullable(hashKey)));
    }

    public void attach(StateAgreement created) {
        agreement = created;
    }

    /** Records that the node has read its file. Returns whether the file has lost the whole section. */
    public boolean fileRead() {
        boolean isRemoved = !file.isEmpty() && section.keys().isEmpty();
        file = section.keys();
        hasReread = true;
        report();
        reevaluate();
        return isRemoved;
    }

    /** Applies a membership change. Call it before the state exchange, so that the report precedes this node's state. */
    public void membershipChanged(List<GroupMember> now) {
        members = now;
        reports.keySet().retainAll(now);
        report();
        evaluated = null;
    }

    private void report() {
        if (!members.isEmpty()) {
            group.accept(BalancerMessages.encode(new FileReport(overlay, isCurrent, file, hasReread)));
        }
    }

    public void reported(GroupMember sender, FileReport report) {
        reports.put(sender, report);
        boolean isNewer =
                report.isCurrent() == isCurrent ? report.overlay().version() > overlay.version() : report.isCurrent();
        if (isNewer) {
            overlay = report.overlay();
            isCurrent = report.isCurrent();
        }
        reevaluate();
    }

    /** Records a proposed change. If it overrides a key of the file, it lasts until all have read their files again. */
    public void keysChanged(Set<String> names, SortedMap<String, String> keys) {
        if (hasReread
                && names.stream()
                        .anyMatch(key -> file.containsKey(key) && !Objects.equals(file.get(key), keys.get(key)))) {
            hasReread = false;
            report();
        }
    }

    public void adopted(SortedMap<String, String> adoptedFile, SortedMap<String, String> keys) {
        overlay = Overlay.between(overlay.version(), adoptedFile, withoutHashKey(keys));
        evaluated = null;
        schedule();
    }

    private void reevaluate() {
        evaluated = null;
        evaluate();
    }

    /** Compares the agreed keys with this node's file. Call it after each change of the agreed state. */
    public void evaluate() {
        StateAgreement current = agreement;
        if (current == null || !current.isSettled()) {
            return;
        }
        AgreedState now = current.agreed();
        if (evaluated != null
                && evaluated.version() == now.version()
                && evaluated.keys().equals(now.keys())) {
            return;
        }
        evaluated = now;
        follow(now);
        SortedMap<String, String> own = withoutHashKey(file);
        String hashKey = file.getOrDefault(MapKeys.HASH_KEY, now.keys().get(MapKeys.HASH_KEY));
        // Without a section, clients configure the balancer through cmap alone.
        pending = file.isEmpty()
                ? new TreeMap<>()
                : MapKeys.difference(now.keys(), withHashKey(overlay.applyTo(own), hashKey));
        excess = pending.isEmpty()
                ? Optional.empty()
                : ConfigurationParser.tryParse(MapKeys.changed(now.keys(), pending))
                        .flatMap(next -> capacity.excessOfChange(current.configuration(), next));
        section.setPending(!pending.isEmpty() && !own.equals(overlay.base()));
        section.store(overlay);
        schedule();
    }

    private void follow(AgreedState now) {
        SortedMap<String, String> running = withoutHashKey(now.keys());
        isCurrent = now.version() > 1;
        if (isCurrent) {
            overlay = Overlay.between(now.version(), overlay.base(), running);
            reports.values().forEach(report -> overlay = overlay.explainedBy(report.file()));
        } else if (!running.isEmpty()) {
            overlay = overlay.movedTo(running);
        }
    }

    private void schedule() {
        if (!proposal.isRunning()) {
            proposal.start(DELAY_NANOS);
        }
    }

    private boolean haveAllTheSameFile() {
        return !members.isEmpty()
                && reports.keySet().containsAll(members)
                && reports.values().stream().allMatch(report -> report.file().equals(file));
    }

    private boolean haveAllReread() {
        return hasReread && reports.values().stream().allMatch(FileReport::hasReread);
    }

    private void propose() {
        evaluate();
        StateAgreement current = agreement;
        if (current == null || !current.isSettled() || file.isEmpty() || !haveAllTheSameFile()) {
            return;
        }
        SortedMap<String, String> own = withoutHashKey(file);
        boolean endsRunTimeChanges = !pending.isEmpty() && haveAllReread();
        if ((endsRunTimeChanges || !own.equals(overlay.base())) && excess.isEmpty() && Overlay.isValid(file)) {
            if (isQuorate.getAsBoolean()) {
                current.proposeAdoption(pending, own);
            }
            proposal.start(RETRY_NANOS);
        }
    }

    /** Returns how the running keys differ from this node's file, apart from the states and weights of backends. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (!pending.isEmpty()) {
            boolean isRunTimeChange =
                    haveAllTheSameFile() && withoutHashKey(file).equals(overlay.base()) && !haveAllReread();
            problems.add(
                    new Problem(
                            Problem.Severity.WARNING,
                            "file_not_in_effect",
                            "maglev",
                            "The load balancer does not run the values that corosync.conf gives to "
                                    + names(pending.keySet()) + ".",
                            excess.orElse(
                                    isRunTimeChange
                                            ? "They were changed at run time. Write the change into the file, or reload to discard it."
                                            : "The file takes effect when all balancers have read the same valid section and have quorum.")));
        }
        List<String> added = overlay.changes().keySet().stream()
                .filter(key -> !Overlay.isBackendSetting(key) && !file.containsKey(key) && !pending.containsKey(key))
                .filter(key -> !overlay.base().containsKey(key))
                .toList();
        if (!added.isEmpty() && !file.isEmpty()) {
            problems.add(new Problem(
                    Problem.Severity.NOTE,
                    "keys_not_in_file",
                    "maglev",
                    "The load balancer has keys that corosync.conf lacks: " + names(added) + ".",
                    "Write them into the file, or delete them with \"carousel cmapctl -d\"."));
        }
        return problems;
    }

    private static String names(Collection<String> keys) {
        String named = keys.stream()
                .limit(MAX_NAMED_KEYS)
                .map(key -> MapKeys.PREFIX + key)
                .collect(Collectors.joining(", "));
        return named + (keys.size() > MAX_NAMED_KEYS ? " and " + (keys.size() - MAX_NAMED_KEYS) + " more keys" : "");
    }

    public void stop() {
        proposal.cancel();
    }
}
