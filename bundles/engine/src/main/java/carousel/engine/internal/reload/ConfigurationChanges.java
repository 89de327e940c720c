package carousel.engine.internal.reload;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.NodeNames;
import carousel.api.internal.config.ConfigurationDraft;
import carousel.api.loop.EventLoop;
import carousel.api.service.ClusterService;
import carousel.api.service.PendingReload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the configuration of a running node, by a reload or by setting one key. A change is read and checked through
 * {@link FileOperations}, and applied atomically on the event loop. If it contains unresolved host names, it is checked
 * again after they are resolved.
 */
public final class ConfigurationChanges {
    public interface Source {
        /** Reads the configuration file again. */
        ConfigurationDraft draft(ClusterConfiguration running) throws ConfigurationException;

        /** Returns the running configuration with one key changed. */
        ConfigurationDraft draft(ClusterConfiguration running, String key, @Nullable CmapValue value)
                throws ConfigurationException;
    }

    /** The node whose configuration is changed. */
    public interface Node {
        /** Returns whether the node has stopped, so that no change can be applied. */
        boolean isStopped();

        boolean isMember(int nodeId);

        /** Notifies the node and its services of an applied change. */
        void changed(ReloadPlan change, BiConsumer<ClusterService, ReloadPlan> notification);
    }

    private final Source source;
    private final RunningConfiguration live;
    private final EventLoop loop;
    private final FileOperations files;
    private final Node node;

    public ConfigurationChanges(
            Source source, RunningConfiguration live, EventLoop loop, FileOperations files, Node node) {
        this.source = source;
        this.live = live;
        this.loop = loop;
        this.files = files;
        this.node = node;
    }

    /** Reloads the file. Blocks until it is read and all host names are resolved. */
    public ReloadPlan reload() throws ConfigurationException {
        ConfigurationDraft draft = source.draft(live.get());
        Optional<ReloadPlan> plan = draft.plan(live.get());
        while (plan.isEmpty()) {
            draft.lookUpNames().join();
            plan = draft.plan(live.get());
        }
        return apply(plan.get(), ClusterService::configurationReread);
    }

    /** Starts reading corosync.conf in the background. The returned object applies it later. */
    public PendingReload readAgain() {
        ClusterConfiguration running = live.get();
        CompletableFuture<ConfigurationDraft> read =
                files.run("Reading " + running.file(), FileOperations.Wait.LONG, () -> source.draft(running));
        return new PendingReload() {
            @Override
            public CompletableFuture<ReloadPlan> apply() {
                CompletableFuture<ReloadPlan> result =
                        read.thenCompose(draft -> planAndApply(draft, ClusterService::configurationReread));
                if (!result.isDone() && read.isDone()) {
                    live.expectKey(read.join().crypto());
                }
                return result;
            }

            @Override
            public void forgetKey() {
                live.forgetKey();
            }
        };
    }

    /** Reloads the file on this node alone, without blocking. Rejects a change of the encryption. */
    public CompletableFuture<ReloadPlan> reloadLocally() {
        ClusterConfiguration running = live.get();
        return files.run("Reading " + running.file(), FileOperations.Wait.SHORT, () -> source.draft(running))
                .thenCompose(draft -> planAndApply(new LocalDraft(draft), ClusterService::configurationReread));
    }

    /** Sets a key, or removes it if the value is null. */
    public CompletableFuture<ReloadPlan> change(String key, @Nullable CmapValue value) {
        try {
            return planAndApply(source.draft(live.get(), key, value), ClusterService::configurationChanged);
        } catch (ConfigurationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<ReloadPlan> planAndApply(
            ConfigurationDraft draft, BiConsumer<ClusterService, ReloadPlan> notification) {
        ClusterConfiguration running = live.get();
        // The check accesses the configured log files, so it runs outside the event loop.
        return files.run("Checking the configuration", FileOperations.Wait.SHORT, () -> draft.plan(running))
                .thenCompose(plan -> planned(draft, running, plan, notification));
    }

    private CompletableFuture<ReloadPlan> planned(
            ConfigurationDraft draft,
            ClusterConfiguration running,
            Optional<ReloadPlan> plan,
            BiConsumer<ClusterService, ReloadPlan> notification) {
        if (node.isStopped()) {
            return CompletableFuture.failedFuture(
                    new CorosyncException(CorosyncStatus.LIBRARY, "The node has stopped."));
        }
        if (plan.isEmpty()) {
            return draft.lookUpNames().thenComposeAsync(known -> planAndApply(draft, notification), loop);
        }
        if (!running.equals(live.get())) {
            return planAndApply(draft, notification); // Another change was applied while this one waited for the disk.
        }
        try {
            return CompletableFuture.completedFuture(apply(plan.get(), notification));
        } catch (ConfigurationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private ReloadPlan apply(ReloadPlan plan, BiConsumer<ClusterService, ReloadPlan> notification)
            throws ConfigurationException {
        checkMembersKeepTheirIds(plan);
        live.apply(plan);
        node.changed(plan, notification);
        return plan;
    }

    /**
     * Rejects a change of a running member's node id. That member would keep its old id, and all other nodes would then
     * drop its packets. Rejecting the change on every node gives the administrator an error instead.
     */
    private void checkMembersKeepTheirIds(ReloadPlan plan) throws ConfigurationException {
        List<ConfigurationProblem> problems = new ArrayList<>();
        for (NodeConfiguration removed : plan.removedNodes()) {
            for (NodeConfiguration added : plan.addedNodes()) {
                boolean isSameMachine = removed.addresses().entrySet().stream()
                        .anyMatch(
                                link -> link.getValue().equals(added.addresses().get(link.getKey())));
                if (isSameMachine && node.isMember(removed.nodeId())) {
                    problems.add(new ConfigurationProblem(
                            plan.next().file().toString(),
                            0,
                            NodeNames.of(plan.running()).describe(removed.nodeId())
                                    + " is running, and its nodeid cannot be changed to " + added.nodeId()
                                    + " at run-time",
                            ""));
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(ExitStatus.CONFIGURATION, problems);
        }
    }
}
