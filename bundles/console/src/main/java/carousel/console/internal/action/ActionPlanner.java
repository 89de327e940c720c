package carousel.console.internal.action;

import carousel.api.cfg.Cfg;
import carousel.api.cfg.ShutdownMode;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.SupervisorDryRun;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.api.sam.SingletonStatus;
import carousel.api.totem.FailoverTimes;
import carousel.common.quorum.RemainingQuorum;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.InstalledBundle;
import carousel.console.internal.view.QuorumStatus;
import carousel.replacement.BundleReplacer;
import carousel.replacement.prediction.ConnectedClient;
import carousel.replacement.prediction.SectionCheck;
import carousel.replacement.prediction.StopImpact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Predicts the impact of an action on this node in its current state. Rejects actions that the console could not undo,
 * except stopping the node.
 */
public final class ActionPlanner {
    private static final int MAX_NAMED_KEYS = 12;
    private static final long NEW_LINK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The preview of an action, and the task that starts it. The task throws a {@link ConsoleException} on failure. Its
     * future completes when the action has taken effect, which can take minutes.
     */
    public record Plan(Action.Preview preview, Supplier<CompletableFuture<?>> task) {
        Plan(String title, String effect, QuorumStatus.Outcome quorum, Supplier<CompletableFuture<?>> task) {
            this(new Action.Preview(title, effect, quorum), task);
        }
    }

    private final NodeServices services;
    private final NodeSnapshot ring;
    private final NodeStatus status;
    private final ClusterConfiguration configuration;
    private final QuorumStatus votes;

    private ActionPlanner(NodeServices services) {
        this.services = services;
        ring = services.snapshotWithoutServices();
        status = ring.status();
        configuration = ring.configuration();
        votes = QuorumStatus.of(ring);
    }

    public static Plan of(Action action, NodeServices services) {
        ActionPlanner planner = new ActionPlanner(services);
        return switch (action.kind()) {
            case RELOAD -> planner.reload();
            case LOG_LEVEL -> planner.logLevel(action.subject());
            case LINK_OUT -> planner.disableLink(planner.link(action.subject()));
            case LINK_IN -> planner.enableLink(planner.link(action.subject()));
            case STOP_NODE -> planner.stopNode();
            case START_BUNDLE -> planner.startBundle(planner.bundle(action.subject()));
            case STOP_BUNDLE -> planner.stopBundle(planner.bundle(action.subject()));
            case START_APPLICATION -> new ApplicationPlanner(services, action.target()).start();
            case STOP_APPLICATION -> new ApplicationPlanner(services, action.target()).stop();
            case RESTART_APPLICATION -> new ApplicationPlanner(services, action.target()).restart();
            case MOVE_SATELLITE -> new SatellitePlanner(services).move(action.target(), action.subject());
            case UNPIN_SATELLITE -> new SatellitePlanner(services).unpin(action.target());
            case DRAIN_PARENT -> new SatellitePlanner(services).drain(action.subject());
            case RESUME_PARENT -> new SatellitePlanner(services).resume(action.subject());
            case SPREAD_SATELLITES -> new SatellitePlanner(services).spread();
            case ENABLE_BACKEND -> new BackendPlanner(services, action.target()).enable();
            case DRAIN_BACKEND -> new BackendPlanner(services, action.target()).drain();
            case DISABLE_BACKEND -> new BackendPlanner(services, action.target()).disable();
            case SET_WEIGHT -> new BackendPlanner(services, action.target()).setWeight(action.subject());
            case STANDBY ->
                planner.maintenance(action)
                        .standby(services.snapshot().impactOf(NodeSnapshot.Operation.STANDBY, Set.of(action.node())));
            case UNSTANDBY -> planner.maintenance(action).unstandby();
            case MOVE_SINGLETON -> planner.maintenance(action).move();
            case CLEAR_PREFERENCE -> planner.maintenance(action).clearPreference();
            case DISABLE_SINGLETON -> planner.maintenance(action).disable();
            case ENABLE_SINGLETON -> planner.maintenance(action).enable();
            case FREEZE_SINGLETON -> planner.maintenance(action).freeze();
            case UNFREEZE_SINGLETON -> planner.maintenance(action).unfreeze();
        };
    }

    private MaintenancePlanner maintenance(Action action) {
        Map<String, Integer> singletons = new HashMap<>();
        for (ApplicationStatus application : services.query(Sam.class, Sam::applications)) {
            SingletonStatus singleton = application.singleton();
            if (singleton != null) {
                singletons.put(application.name(), singleton.ownerNodeId());
            }
        }
        return new MaintenancePlanner(
                action,
                new MaintenancePlanner.Cluster(NodeNames.of(status), singletons),
                request -> services.use(SupervisorDryRun.class, dryRun -> dryRun.change(request)),
                request -> services.use(Maintenance.class, maintenance -> maintenance.change(request)));
    }

    private Plan reload() {
        ReloadPlan change = services.use(ConfigurationReader.class, this::reread);
        SectionCheck sections = services.use(
                ConfigurationReader.class, reader -> SectionCheck.run(services.context(), reader, configuration));
        if (!sections.mistakes().isEmpty()) {
            throw invalidFile(String.join(" ", sections.mistakes()));
        }
        boolean changesVotes = change.quorumChanged() || differsFromFile();
        if (!votes.allowsReload(changesVotes)) {
            throw new ConsoleException("This partition has no quorum, and a reload could change its votes. If the"
                    + " missing nodes are powered off, run \"corosync-cfgtool -R\" on a node instead.");
        }
        List<String> keys = new ArrayList<>(change.keys().keySet());
        keys.removeIf(key -> key.startsWith("runtime."));
        if (change.cryptoChanged()) {
            keys.add(0, "the encryption settings");
        }
        String named = keys.size() > MAX_NAMED_KEYS
                ? String.join(", ", keys.subList(0, MAX_NAMED_KEYS)) + " and more"
                : String.join(", ", keys);
        QuorumStatus.Outcome quorum = changesVotes ? votes.under(change.next().quorum()) : votes.unchanged();
        String omissions = Stream.concat(
                        sections.rejections().stream(),
                        change.notices().stream().map(notice -> notice + ". Restart the node."))
                .collect(Collectors.joining(" "));
        return new Plan(
                "Reload corosync.conf on all nodes",
                "Each node reads its own file. On " + status.nodeName() + ", the reload changes "
                        + (keys.isEmpty() ? "nothing" : named) + ".",
                omissions.isEmpty()
                        ? quorum
                        : new QuorumStatus.Outcome(
                                true, "The file will not be fully in effect. " + omissions + " " + quorum.message()),
                () -> services.use(Cfg.class, Cfg::reload).thenAccept(result -> {
                    if (!result.isApplied()) {
                        throw new ConsoleException("The reload was rejected: " + result.problems());
                    }
                    if (!omissions.isEmpty()) {
                        throw new ConsoleException("The file was reloaded, but is not fully in effect. " + omissions);
                    }
                }));
    }

    /** Returns whether quorumtool or last_man_standing has changed the votes. A reload resets them. */
    private boolean differsFromFile() {
        Map<Integer, Long> listed = configuration.quorum().nodeVotes();
        long all = votes.device()
                + listed.values().stream().mapToLong(Long::longValue).sum();
        return votes.basis() == QuorumStatus.Basis.VOTES
                && (votes.expected() != all
                        || !listed.entrySet().containsAll(votes.members().entrySet()));
    }

    private ReloadPlan reread(ConfigurationReader reader) {
        try {
            return reader.reread(configuration, services.context().getProperty("carousel.node"));
        } catch (ConfigurationException e) {
            throw invalidFile(ConsoleException.messageOf(e));
        }
    }

    private ConsoleException invalidFile(String reason) {
        return new ConsoleException("The corosync.conf of " + status.nodeName() + " is invalid: " + reason);
    }

    private Plan logLevel(String level) {
        String debug = switch (level) {
            case "normal" -> "off";
            case "debug" -> "on";
            case "trace" -> "trace";
            default -> throw new ConsoleException("Unknown log level \"" + level + "\". Use normal, debug or trace.");
        };
        return new Plan(
                "Set the log level of " + status.nodeName() + " to " + level,
                "Sets logging.debug to " + debug + " until the next reload or restart.",
                votes.unchanged(),
                () -> services.use(Cmap.class, cmap -> cmap.set(CmapMap.ICMAP, "logging.debug", CmapValue.of(debug))));
    }

    private int link(String number) {
        return configuration.local().addresses().keySet().stream()
                .filter(link -> link.toString().equals(number))
                .findFirst()
                .orElseThrow(() -> new ConsoleException(status.nodeName() + " has no link \"" + number + "\"."));
    }

    private Plan disableLink(int number) {
        requireOtherPath("link " + number, link -> link.linkNumber() == number);
        return new Plan(
                "Disable link " + number + " on " + status.nodeName(),
                "All members remain reachable over other links. If this link carries traffic, messages may pause"
                        + " until another link takes over. The link stays disabled until you enable it or the"
                        + " node restarts.",
                status.links().stream().anyMatch(link -> link.linkNumber() == number && isFailureDetectedLate(link))
                        ? new QuorumStatus.Outcome(
                                true,
                                "The token may time out before the peers detect that the link is down, so the node"
                                        + " may briefly leave the ring. "
                                        + quorumWithoutThisNode())
                        : votes.unchanged(),
                () -> services.node().setLinkEnabled(number, false));
    }

    /**
     * Returns whether disabling this link could cause a token timeout. The peers keep using the link until its
     * heartbeats time out, which takes up to ten times longer if the link has just come up.
     */
    private boolean isFailureDetectedLate(LinkStatus link) {
        InterfaceConfiguration settings = configuration.interfaces().get(link.linkNumber());
        if (link.hostId() == status.nodeId() || !link.active() || settings == null) {
            return false;
        }
        FailoverTimes times = ring.diagnosis().failover().times();
        return settings.pingTimeoutMillis() >= times.toleratedPauseMillis()
                || link.statistics().upTimesNanos().stream().anyMatch(up -> link.lastPongNanos() - up < NEW_LINK_NANOS);
    }

    private Plan enableLink(int number) {
        return new Plan(
                "Enable link " + number + " on " + status.nodeName(),
                "The link comes up when the peers respond to its heartbeats.",
                votes.unchanged(),
                () -> services.node().setLinkEnabled(number, true));
    }

    private void requireOtherPath(String what, Predicate<LinkStatus> lost) {
        for (int member : status.ring().members()) {
            if (member != status.nodeId()
                    && status.links().stream()
                            .noneMatch(link -> link.hostId() == member && link.connected() && !lost.test(link))) {
                throw new ConsoleException("Without " + what + ", " + status.nodeName() + " could not communicate with "
                        + ring.names().name(member) + ". Stop the node instead.");
            }
        }
    }

    /** Returns whether the other nodes keep quorum without this node, as {@code ok-to-stop} predicts it. */
    private String quorumWithoutThisNode() {
        return ring.isSettled()
                ? RemainingQuorum.without(Set.of(status.nodeId()), ring).message()
                : "Quorum cannot be predicted while a new ring is forming.";
    }

    private Plan stopNode() {
        QuorumStatus.Outcome impact =
                QuorumStatus.Outcome.of(services.snapshot().impactOf(status.nodeId()));
        return new Plan(
                "Stop " + status.nodeName(),
                "Clients such as Pacemaker can veto the shutdown. Otherwise the node leaves the ring and exits."
                        + " The console cannot restart it.",
                isPacemakerConnected()
                        ? new QuorumStatus.Outcome(
                                true,
                                "Pacemaker runs on this node, and will veto the stop. Stop Pacemaker first. "
                                        + impact.message())
                        : impact,
                () -> services.use(Cfg.class, cfg -> cfg.tryShutdown(ShutdownMode.REQUEST)));
    }

    /** The clients vote only on a real request, but Pacemaker's vote is always the same. */
    private boolean isPacemakerConnected() {
        return services.has(Cmap.class)
                && ConnectedClient.of(
                                services.query(Cmap.class, cmap -> cmap.entries(CmapMap.STATS, "stats.ipcs.")),
                                serviceId -> true)
                        .stream()
                        .anyMatch(client -> client.name().equals("pacemakerd"));
    }

    private Bundle bundle(String id) {
        Bundle bundle = id.matches("[0-9]+") ? services.context().getBundle(Long.parseLong(id)) : null;
        if (bundle == null) {
            throw new ConsoleException(status.nodeName() + " has no bundle \"" + id + "\".");
        }
        return bundle;
    }

    private Plan startBundle(Bundle bundle) {
        InstalledBundle installed = InstalledBundle.of(bundle);
        return new Plan(
                "Start " + installed.name() + " on " + status.nodeName(),
                "If the bundle provides a cluster service, the current members form a new ring.",
                countsVotes(installed)
                        ? new QuorumStatus.Outcome(false, "The node's votes count again.")
                        : votes.unchanged(),
                () -> setActive(bundle, true));
    }

    private Plan stopBundle(Bundle bundle) {
        InstalledBundle installed = InstalledBundle.of(bundle);
        if (installed.vital()) {
            throw new ConsoleException("Stopping " + installed.name()
                    + " would also stop the console, which then could not restart it." + " Use the node's shell.");
        }
        StopImpact impact = new StopImpact(services.context(), List.of(bundle));
        Optional<String> loss = StopWarning.lostConnectivity(impact);
        if (loss.isPresent()) {
            throw new ConsoleException("Without " + installed.name() + ", " + status.nodeName()
                    + " could not communicate with every peer, because it would lose " + loss.get()
                    + ". Stop the node instead.");
        }
        QuorumStatus.Outcome quorum = votes.unchanged();
        if (countsVotes(installed)) {
            quorum = new QuorumStatus.Outcome(
                    true,
                    "Clients on this node lose quorum, and the other nodes may stop counting this node's votes. "
                            + quorumWithoutThisNode());
        }
        Optional<String> warning = StopWarning.of(bundle, impact, services);
        if (warning.isPresent()) {
            quorum = new QuorumStatus.Outcome(true, (quorum.danger() ? quorum.message() + " " : "") + warning.get());
        }
        return new Plan(
                "Stop " + installed.name() + " on " + status.nodeName(),
                installed.provides().isEmpty()
                        ? "Components that depend on this bundle also stop."
                        : "The node loses: " + String.join(", ", installed.provides()) + ".",
                quorum,
                () -> setActive(bundle, false));
    }

    private static boolean countsVotes(InstalledBundle bundle) {
        return bundle.provides().contains("service quorum");
    }

    private CompletableFuture<Void> setActive(Bundle bundle, boolean active) {
        try {
            BundleReplacer replacer = new BundleReplacer(services.context());
            if (active) {
                replacer.start(bundle, 0);
            } else {
                replacer.stop(bundle, 0);
            }
            return CompletableFuture.completedFuture(null);
        } catch (BundleException | IllegalStateException e) {
            throw new ConsoleException(ConsoleException.messageOf(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConsoleException("The start of the bundle was interrupted before it could be checked.");
        }
    }
}
