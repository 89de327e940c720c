package carousel.console.internal;

import carousel.api.cfg.Cfg;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownMode;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationReader;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/** Works out what an act would do on this node as it stands now. Refuses what the console could not take back, but for a stop of the node. */
final class Plans {
    private static final int MAX_NAMED_KEYS = 12;
    private static final long YOUNG_LINK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** @param deed throws a {@link Refusal} when it fails */
    record Plan(Act.Forecast forecast, Runnable deed) {
        Plan(String title, String effect, Votes.Outcome quorum, Runnable deed) {
            this(new Act.Forecast(title, effect, quorum), deed);
        }
    }

    private final NodeServices services;
    private final NodeStatus status;
    private final ClusterConfiguration configuration;
    private final Votes votes;

    private Plans(NodeServices services) {
        this.services = services;
        status = services.status();
        configuration = services.configuration();
        votes = Votes.of(services, configuration.quorum());
    }

    static Plan of(Act act, NodeServices services) {
        Plans plans = new Plans(services);
        return switch (act.kind()) {
            case RELOAD -> plans.reload();
            case LOG_LEVEL -> plans.logLevel(act.subject());
            case LINK_OUT -> plans.linkOut(plans.link(act.subject()));
            case LINK_IN -> plans.linkIn(plans.link(act.subject()));
            case STOP_NODE -> plans.stopNode();
            case START_BUNDLE -> plans.startBundle(plans.bundle(act.subject()));
            case STOP_BUNDLE -> plans.stopBundle(plans.bundle(act.subject()));
        };
    }

    private Plan reload() {
        ReloadPlan change = services.use(ConfigurationReader.class, this::reread);
        List<String> keys = new ArrayList<>(change.keys().keySet());
        keys.removeIf(key -> key.startsWith("runtime."));
        if (change.cryptoChanged()) {
            keys.add(0, "how packets are sealed");
        }
        String named = keys.size() > MAX_NAMED_KEYS
                ? String.join(", ", keys.subList(0, MAX_NAMED_KEYS)) + " and more"
                : String.join(", ", keys);
        return new Plan(
                "Reload corosync.conf on all nodes",
                "Each node reads its own file. That of " + status.nodeName() + " changes "
                        + (keys.isEmpty() ? "nothing" : named) + ".",
                change.quorumChanged() || differsFromFile()
                        ? votes.under(change.next().quorum())
                        : votes.unchanged(),
                () -> {
                    ReloadResult result = services.ask(Cfg.class, Cfg::reload);
                    if (!result.isApplied()) {
                        throw new Refusal("The file is not applied: " + result.problems());
                    }
                });
    }

    /** A reload takes back what corosync-quorumtool or last_man_standing made of the votes. */
    private boolean differsFromFile() {
        Map<Integer, Long> listed = configuration.quorum().nodeVotes();
        long all = votes.device()
                + listed.values().stream().mapToLong(Long::longValue).sum();
        return votes.basis() == Votes.Basis.VOTES
                && (votes.expected() != all
                        || !listed.entrySet().containsAll(votes.members().entrySet()));
    }

    private ReloadPlan reread(ConfigurationReader reader) {
        try {
            return reader.reread(configuration, services.context().getProperty("carousel.node"));
        } catch (ConfigurationException e) {
            throw new Refusal("The file of " + status.nodeName() + " cannot be used: " + e.getMessage());
        }
    }

    private Plan logLevel(String level) {
        String debug = switch (level) {
            case "normal" -> "off";
            case "debug" -> "on";
            case "trace" -> "trace";
            default -> throw new Refusal("The level is \"" + level + "\", expected normal, debug or trace.");
        };
        return new Plan(
                "Set the log of " + status.nodeName() + " to " + level,
                "logging.debug is " + debug + " until the next reload or start.",
                votes.unchanged(),
                () -> services.ask(Cmap.class, cmap -> cmap.set(CmapMap.ICMAP, "logging.debug", CmapValue.of(debug))));
    }

    private int link(String number) {
        return configuration.local().addresses().keySet().stream()
                .filter(link -> link.toString().equals(number))
                .findFirst()
                .orElseThrow(() -> new Refusal(status.nodeName() + " has no link \"" + number + "\"."));
    }

    private Plan linkOut(int number) {
        requireOtherWay("link " + number, link -> link.linkNumber() == number);
        return new Plan(
                "Take link " + number + " of " + status.nodeName() + " out",
                "Other links reach every member; if this one is in use, messages pause until they take over. It stays out until it is put back or the node starts again.",
                status.links().stream().anyMatch(link -> link.linkNumber() == number && isMissedLate(link))
                        ? new Votes.Outcome(
                                true,
                                "The token may be missed before this link is, so the node may leave the ring for a moment. "
                                        + withoutThisNode().sentence())
                        : votes.unchanged(),
                () -> Waiting.result(services.node().setLinkEnabled(number, false)));
    }

    /** Peers send on a link until its heartbeats time out, which takes up to ten times as long while it is young. */
    private boolean isMissedLate(LinkStatus link) {
        InterfaceConfiguration settings = configuration.interfaces().get(link.linkNumber());
        if (link.hostId() == status.nodeId() || !link.active() || settings == null) {
            return false;
        }
        return settings.pingTimeoutMillis() >= configuration.totem().tokenMillis()
                || link.statistics().upTimesNanos().stream()
                        .anyMatch(up -> link.lastPongNanos() - up < YOUNG_LINK_NANOS);
    }

    private Plan linkIn(int number) {
        return new Plan(
                "Put link " + number + " of " + status.nodeName() + " back",
                "It is up again when its heartbeats are answered.",
                votes.unchanged(),
                () -> Waiting.result(services.node().setLinkEnabled(number, true)));
    }

    private void requireOtherWay(String what, Predicate<LinkStatus> lost) {
        for (int member : status.ring().members()) {
            if (member != status.nodeId()
                    && status.links().stream()
                            .noneMatch(link -> link.hostId() == member && link.connected() && !lost.test(link))) {
                throw cutOff(what, "node " + member);
            }
        }
    }

    private Refusal cutOff(String what, String from) {
        return new Refusal("Without " + what + ", " + status.nodeName() + " would be cut off from " + from
                + ". Stop the node in order instead.");
    }

    /** Votes are those of the last ring, which may have lost a member already. */
    private Votes.Outcome withoutThisNode() {
        return status.synchronised() && status.ring().state() == RingState.OPERATIONAL
                ? votes.without(status.nodeId())
                : new Votes.Outcome(true, "Quorum cannot be foretold: a new ring is being formed.");
    }

    private Plan stopNode() {
        return new Plan(
                "Stop " + status.nodeName(),
                "Its programs are asked and may refuse. Then it leaves the ring and ends; the console cannot start it again.",
                withoutThisNode(),
                () -> services.ask(Cfg.class, cfg -> cfg.tryShutdown(ShutdownMode.REQUEST)));
    }

    private Bundle bundle(String id) {
        Bundle bundle = id.matches("[0-9]+") ? services.context().getBundle(Long.parseLong(id)) : null;
        if (bundle == null) {
            throw new Refusal(status.nodeName() + " has no bundle \"" + id + "\".");
        }
        return bundle;
    }

    private Plan startBundle(Bundle bundle) {
        InstalledBundle about = InstalledBundle.of(bundle);
        return new Plan(
                "Start " + about.name() + " on " + status.nodeName(),
                "If it has a service of the cluster, the same members form a new ring.",
                countsVotes(about) ? new Votes.Outcome(false, "The node's votes count again.") : votes.unchanged(),
                () -> setActive(bundle, true));
    }

    private Plan stopBundle(Bundle bundle) {
        InstalledBundle about = InstalledBundle.of(bundle);
        if (about.vital()) {
            throw new Refusal(
                    "The console ends with " + about.name() + " and could not start it again. Use the node's shell.");
        }
        requireOtherWay(about.name(), link -> about.provides().contains("transport " + link.transport()));
        CryptoSettings crypto = configuration.knet().crypto();
        if (about.provides().contains("compression " + status.compressionModel())) {
            throw cutOff(about.name(), "all who compress");
        }
        boolean seals = crypto != null && hasCrypto(about);
        if (seals
                && Stream.of(services.context().getBundles())
                        .noneMatch(other -> !other.equals(bundle)
                                && other.getState() == Bundle.ACTIVE
                                && hasCrypto(InstalledBundle.of(other)))) {
            throw cutOff(about.name(), "all others");
        }
        Votes.Outcome quorum = votes.unchanged();
        if (countsVotes(about) || seals) {
            String risk = seals
                    ? "Unless another provider has the same cipher, the node leaves the ring."
                    : "Programs on this node lose quorum, and the others may lose its votes.";
            quorum = new Votes.Outcome(true, risk + " " + withoutThisNode().sentence());
        }
        Optional<String> warning = StopWarning.of(bundle, services, this::isProviderInUse);
        if (warning.isPresent()) {
            quorum = new Votes.Outcome(true, (quorum.danger() ? quorum.sentence() + " " : "") + warning.get());
        }
        return new Plan(
                "Stop " + about.name() + " on " + status.nodeName(),
                about.provides().isEmpty()
                        ? "What depends on it stops, too."
                        : "The node loses: " + String.join(", ", about.provides()) + ".",
                quorum,
                () -> setActive(bundle, false));
    }

    private boolean isProviderInUse(Bundle bundle) {
        InstalledBundle about = InstalledBundle.of(bundle);
        return about.provides().contains("compression " + status.compressionModel())
                || (configuration.knet().crypto() != null && hasCrypto(about))
                || status.links().stream().anyMatch(link -> about.provides().contains("transport " + link.transport()));
    }

    private static boolean countsVotes(InstalledBundle bundle) {
        return bundle.provides().contains("service quorum");
    }

    private static boolean hasCrypto(InstalledBundle bundle) {
        return bundle.provides().stream().anyMatch(what -> what.startsWith("crypto "));
    }

    private static void setActive(Bundle bundle, boolean active) {
        try {
            if (active) {
                bundle.start();
            } else {
                bundle.stop();
            }
        } catch (BundleException | IllegalStateException e) {
            throw new Refusal(Refusal.sentence(e));
        }
    }
}
