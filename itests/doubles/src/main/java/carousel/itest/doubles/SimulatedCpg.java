package carousel.itest.doubles;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupListener;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/** The service of one node of a {@link SimulatedGroup}. */
final class SimulatedCpg implements PartialCpg {
    private final SimulatedGroup simulation;
    private final SimulatedNode node;
    private final IntSupplier processIds;

    SimulatedCpg(SimulatedGroup simulation, SimulatedNode node, IntSupplier processIds) {
        this.simulation = simulation;
        this.node = node;
        this.processIds = processIds;
    }

    @Override
    public CpgSession join(JoinRequest request, GroupListener listener) {
        synchronized (simulation.lock) {
            if (node.isDown) {
                throw new CorosyncException(CorosyncStatus.LIBRARY, "Node " + node.id + " is down.");
            }
            if (listener instanceof InternalGroupListener
                    && InternalGroup.named(request.group()).isEmpty()) {
                throw new CorosyncException(CorosyncStatus.INVALID_PARAM, request.group() + " is not internal.");
            }
            int processId = request.processId() != 0 ? request.processId() : processIds.getAsInt();
            GroupMember self = new GroupMember(node.id, processId);
            if (node.openSessions().stream()
                    .anyMatch(other -> other.self().equals(self) && other.groupName.equals(request.group()))) {
                throw new CorosyncException(CorosyncStatus.EXIST, self + " is already in " + request.group() + ".");
            }
            SimulatedSession session = new SimulatedSession(simulation, node, self, request, listener);
            simulation.update(() -> node.sessions.add(session));
            return session;
        }
    }

    @Override
    public AutoCloseable trackRing(Executor executor, RingListener listener) {
        RingListener onExecutor = (ring, members) -> executor.execute(() -> listener.ringChanged(ring, members));
        simulation.update(() -> node.ringListeners.add(onExecutor));
        return () -> simulation.update(() -> node.ringListeners.remove(onExecutor));
    }

    @Override
    public CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
        SortedMap<GroupName, List<GroupMember>> groups = new TreeMap<>();
        synchronized (simulation.lock) {
            for (GroupName name : node.groupNames()) {
                groups.put(
                        name,
                        node.members(name).stream().map(SimulatedSession::self).toList());
            }
        }
        return CompletableFuture.completedFuture(groups);
    }

    @Override
    public CompletableFuture<List<GroupMember>> members(GroupName group) {
        return groups().thenApply(groups -> groups.getOrDefault(group, List.of()));
    }
}
