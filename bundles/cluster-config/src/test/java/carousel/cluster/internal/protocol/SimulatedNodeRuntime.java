package carousel.cluster.internal.protocol;

import carousel.api.internal.StopImpact;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node that runs whatever its files contained at its last start or reload. */
public final class SimulatedNodeRuntime implements NodeRuntime {
    private final NodeStore store;
    private final Supplier<Set<Integer>> members;

    public volatile Runnable duringValidation = () -> {};

    /** A setting that fails the validation. */
    volatile String invalidSetting = "";

    /** A setting that passes the validation, but fails the reload. */
    volatile String unloadableSetting = "";

    volatile Findings findings = Findings.NONE;

    volatile Function<Set<Integer>, StopImpact> removal = nodeIds -> new StopImpact(true, List.of(), List.of(), "");

    volatile IntConsumer duringEvacuation = nodeId -> {};

    volatile SimulatedCluster.Action duringRingReload = () -> {};

    public volatile boolean isStopped;

    /** Whether the quorum service reports quorum. */
    volatile BooleanSupplier isQuorate = () -> true;

    /** The join secrets that the last validation and the last reload have read, in the order of their keys. */
    volatile List<Bytes> validatedSecrets = List.of();

    volatile List<Bytes> loadedSecrets = List.of();

    private volatile @Nullable ConfigText running;
    private volatile long version;
    private volatile @Nullable Bytes key;

    public SimulatedNodeRuntime(NodeStore store, Supplier<Set<Integer>> members) {
        this.store = store;
        this.members = members;
    }

    void load() throws ClusterException {
        ConfigText text = store.readText(store.configuration());
        if (text.settings().contains(unloadableSetting)) {
            throw new ClusterException("Cannot load " + unloadableSetting);
        }
        running = text;
        loadedSecrets = secrets(text);
        version = text.version();
        key = store.disk().read(NodeStore.keyFile(text.value("totem", "keyfile").orElse("")));
    }

    private List<Bytes> secrets(ConfigText text) throws ClusterException {
        List<Bytes> secrets = new ArrayList<>();
        for (String file : JoinSecrets.files(text)) {
            Optional.ofNullable(store.disk().read(Path.of(file))).ifPresent(secrets::add);
        }
        return secrets;
    }

    @Override
    public Ring ring() {
        return new Ring(members.get(), false);
    }

    /** Returns whether the ring has enough votes according to the file that this node has loaded. */
    boolean countsQuorum() {
        ConfigText text = running;
        return text != null && ConfiguredVotes.of(text, ring()).isQuorate();
    }

    /** Returns the file that this node has loaded, or null before its first start. */
    @Nullable
    ConfigText loaded() {
        return running;
    }

    @Override
    public boolean hasQuorum() {
        return isQuorate.getAsBoolean();
    }

    @Override
    public boolean hasStoppedCleanly(int nodeId) {
        return false;
    }

    @Override
    public Validation validate(ConfigText text, Path keyFile, boolean isForced) throws ClusterException {
        duringValidation.run();
        validatedSecrets = secrets(text);
        if (text.settings().contains(invalidSetting)) {
            throw new ClusterException("Invalid " + invalidSetting);
        }
        return new Validation(List.of(), findings);
    }

    @Override
    public boolean isRunning(Revision revision) {
        return version == revision.text().version() && Objects.equals(revision.key(), key);
    }

    @Override
    public void activate(Revision revision) throws ClusterException {
        load();
    }

    @Override
    public void reloadRing() throws ClusterException {
        duringRingReload.run();
    }

    @Override
    public StopImpact impactOfRemoval(Set<Integer> nodeIds) {
        return removal.apply(nodeIds);
    }

    @Override
    public void evacuate(int nodeId) {
        duringEvacuation.accept(nodeId);
    }

    @Override
    public void stop() {
        isStopped = true;
    }
}
