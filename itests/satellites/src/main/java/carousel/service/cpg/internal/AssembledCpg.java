package carousel.service.cpg.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.loop.EventLoop;
import carousel.api.service.ClusterService;
import carousel.api.totem.RingId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The cpg service without a framework. */
public final class AssembledCpg implements Cpg {
    private final Executor results;
    private final CpgService service;

    /**
     * Creates a detached service.
     *
     * @param results completes futures, and runs the listeners that have no executor
     */
    public AssembledCpg(Executor results) {
        this.results = results;
        service =
                new CpgService(results, new ListenerBacklog(Runtime.getRuntime().maxMemory()));
    }

    /** Returns the service to attach to a node. */
    public ClusterService service() {
        return service;
    }

    /** Returns the relay for a parent. */
    public GroupRelay relay() {
        return service.relay();
    }

    /** Ends all sessions. */
    public void stop() {
        service.stop("The satellite was stopped.", () -> {});
    }

    @Override
    public CpgSession join(JoinRequest request, GroupListener listener) {
        EventLoop loop = request.loop();
        Executor executor = request.executor();
        return service.join(
                request,
                listener,
                loop != null ? CpgComponent.inlineExecutor(loop) : executor != null ? executor : results);
    }

    @Override
    public AutoCloseable trackRing(Executor executor, RingListener listener) {
        return service.trackRing(executor, listener);
    }

    @Override
    public CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
        return service.groups();
    }

    @Override
    public CompletableFuture<List<GroupMember>> members(GroupName group) {
        return service.members(group);
    }

    @Override
    public Set<Integer> nodesWithoutSupervisorState(RingId ring) {
        return service.nodesWithoutSupervisorState(ring);
    }

    @Override
    public Optional<Path> dataDirectory() {
        return Optional.empty();
    }
}
