package carousel.engine.internal.reload;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.log.Priority;
import carousel.api.knet.LinkStatus;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.service.ClusterService;
import carousel.common.log.Futures;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Resolves the host names of links that are down, and moves those links to the new addresses. A working link is never
 * moved, so a name server that fails or has outdated records cannot break a ring. Use it on the event loop only.
 */
public final class HostNameTracker {
    private static final Logger LOG = SubsystemLog.of("TOTEM");
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RunningConfiguration live;
    private final Supplier<List<LinkStatus>> links;
    private final Function<String, CompletableFuture<List<InetAddress>>> resolver;
    private final ConfigurationChanges.Node node;
    private final EventLoop loop;
    private final LoopTimer timer;

    /** The names with a lookup in flight. One lookup per name limits the threads that a stalled server can block. */
    private final Set<String> pending = new HashSet<>();

    /** The latest addresses of the names whose links are down. */
    private final Map<String, List<InetAddress>> answers = new HashMap<>();

    /** The names whose failed lookup has been logged. */
    private final Set<String> unanswered = new HashSet<>();

    /** @param resolver starts a lookup without blocking */
    public HostNameTracker(
            RunningConfiguration live,
            Supplier<List<LinkStatus>> links,
            Function<String, CompletableFuture<List<InetAddress>>> resolver,
            ConfigurationChanges.Node node,
            EventLoop loop) {
        this.live = live;
        this.links = links;
        this.resolver = resolver;
        this.node = node;
        this.loop = loop;
        timer = loop.newTimer(this::poll);
    }

    /** Schedules the next poll if the nodelist has host names. Call it at the start and after each change. */
    public void schedule() {
        for (NodeConfiguration member : live.get().nodes()) {
            if (!member.hostNames().isEmpty() && !timer.isRunning()) {
                timer.start(INTERVAL_NANOS);
            }
        }
    }

    private void poll() {
        List<LinkStatus> statuses = node.isStopped() ? List.of() : links.get();
        if (statuses.isEmpty()) {
            return; // The node has stopped, or it is a satellite, which has no links.
        }
        Set<String> names = new HashSet<>();
        for (NodeConfiguration member : live.get().nodes()) {
            member.hostNames().forEach((link, name) -> {
                if (mayMove(member, link, statuses)) {
                    names.add(name);
                }
            });
        }
        answers.keySet().retainAll(names);
        unanswered.retainAll(names);
        schedule();
        for (String name : names) {
            if (pending.add(name)) {
                Futures.whenDone(
                        resolver.apply(name),
                        LOG,
                        "Resolving a host name",
                        (found, failure) -> loop.tryExecute(() -> answered(name, found)));
            }
        }
    }

    /**
     * Returns whether no link that uses this address is connected or disabled by an administrator. The local address is
     * used by the links to all peers.
     */
    private boolean mayMove(NodeConfiguration member, int link, List<LinkStatus> statuses) {
        int localId = live.get().local().nodeId();
        return live.get().nodes().size() > 1
                && statuses.stream()
                        .filter(status -> status.linkNumber() == link && status.hostId() != localId)
                        .filter(status -> member.nodeId() == localId || status.hostId() == member.nodeId())
                        .noneMatch(status -> status.connected()
                                || (!status.enabled() && status.problem().isEmpty()));
    }

    /** @param found null if no name server responded */
    private void answered(String name, @Nullable List<InetAddress> found) {
        pending.remove(name);
        if (node.isStopped()) {
            return;
        }
        if (found == null) {
            if (unanswered.add(name)) {
                LOG.warn("Cannot resolve {}, because no name server responds; still trying", name);
            }
            return;
        }
        unanswered.remove(name);
        answers.put(name, found);
        for (int position = 0; position < live.get().nodes().size(); position++) {
            for (Map.Entry<Integer, String> link :
                    live.get().nodes().get(position).hostNames().entrySet()) {
                if (link.getValue().equals(name)) {
                    follow(live.get().nodes().get(position), link.getKey(), found);
                }
            }
        }
    }

    /** Moves a link to an available address of its name. It stays where it is if the name has none. */
    private void follow(NodeConfiguration member, int link, List<InetAddress> found) {
        List<LinkStatus> statuses = links.get();
        InetAddress current = member.addresses().get(link);
        if ((current != null && found.contains(current)) || !mayMove(member, link, statuses)) {
            return;
        }
        Class<?> family =
                Objects.requireNonNull(live.get().local().addresses().get(link)).getClass();
        for (InetAddress address : found) {
            if (family.isInstance(address) && isAvailable(address, link, statuses)) {
                move(member, link, address);
                return;
            }
        }
    }

    /**
     * Returns whether every node that has this address can give it up. While two names have the same address, one of the
     * records is outdated, and the address stays where it is.
     */
    private boolean isAvailable(InetAddress address, int link, List<LinkStatus> statuses) {
        ClusterConfiguration configuration = live.get();
        return configuration.nodes().stream()
                .filter(holder -> address.equals(holder.addresses().get(link)))
                .allMatch(holder -> {
                    String name = holder.hostNames().get(link);
                    return name != null
                            && holder.nodeId() != configuration.local().nodeId()
                            && mayMove(holder, link, statuses)
                            && !answers.getOrDefault(name, List.of()).contains(address);
                });
    }

    private void move(NodeConfiguration member, int link, InetAddress address) {
        ReloadPlan plan = AddressMove.plan(live.get(), member.nodeId(), link, address);
        String name = member.hostNames().get(link);
        try {
            live.apply(plan);
        } catch (ConfigurationException e) {
            LOG.error("Cannot use the address {} of {}: {}", AddressText.of(address), name, e.getMessage());
            return;
        }
        LOG.info(
                Priority.NOTICE,
                "Node {} ({}) now has the address {} on link {}",
                Integer.toUnsignedString(member.nodeId()),
                name,
                AddressText.of(address),
                link);
        node.changed(plan, ClusterService::configurationChanged);
    }
}
