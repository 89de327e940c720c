package carousel.itest.fuzz;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.NodeLink;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapValue;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.os.SharedMemory;
import carousel.api.ipc.IpcService;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import carousel.ipc.internal.cfg.CfgIpcService;
import carousel.ipc.internal.cmap.CmapIpcService;
import carousel.ipc.internal.cpg.CpgIpcService;
import carousel.ipc.internal.quorum.QuorumIpcService;
import carousel.ipc.internal.votequorum.VotequorumIpcService;
import carousel.itest.verify.ipc.StubNode;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;

/** Fakes the node's services for the IPC server. A call succeeds or fails, either immediately or after a delay. */
final class FakeServices {
    private static final int NODE = 1;
    private static final int REFUSED = 1;
    private static final int LATER = 2;
    private static final int REFUSED_LATER = 3;
    private static final int REACTIONS = 4;
    private static final RingId RING = new RingId(NODE, 8);
    private static final ByteBuffer SHARED = ByteBuffer.allocate(16 << 20).order(ByteOrder.nativeOrder());

    private final List<Runnable> unsettled = new ArrayList<>();
    private int reaction;

    /** Returns the named IPC service, backed by these fakes. */
    IpcService service(String name) {
        return switch (name) {
            case "cmap" -> new CmapIpcService(fake(Cmap.class));
            case "cfg" -> new CfgIpcService(fake(Cfg.class), new StubNode(NODE));
            case "cpg" -> new CpgIpcService(fake(Cpg.class), new StubNode(NODE), fake(SharedMemory.class));
            case "quorum" -> new QuorumIpcService(fake(Quorum.class));
            default -> new VotequorumIpcService(fake(BundleContext.class), fake(Votequorum.class), new StubNode(NODE));
        };
    }

    /** Sets the reaction to the next call, and whether pending tasks run before it. */
    void decide(int number) {
        reaction = number % REACTIONS;
        if (number / REACTIONS % 2 == 0) {
            settle();
        }
    }

    /** Runs all pending tasks. */
    void settle() {
        while (!unsettled.isEmpty()) {
            List<Runnable> due = List.copyOf(unsettled);
            unsettled.clear();
            due.forEach(Runnable::run);
        }
    }

    private <T> T fake(Class<T> kind) {
        return kind.cast(
                Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, (proxy, method, arguments) -> {
                    Object[] given = arguments == null ? new Object[0] : arguments;
                    return called(kind, method, given);
                }));
    }

    private @Nullable Object called(Class<?> kind, Method method, Object[] arguments) throws Exception {
        return switch (method.getName()) {
            case "toString" -> kind.getSimpleName();
            case "track", "trackAll" -> {
                if (kind == Cmap.class) { // the others never refuse it
                    failIfConfigured();
                }
                scheduleNotification(arguments[arguments.length - 1]);
                yield fake(method.getReturnType());
            }
            case "join" -> {
                failIfConfigured();
                yield joined((JoinRequest) arguments[0], (GroupListener) arguments[1]);
            }
            case "trackRing" -> (AutoCloseable) () -> {};
            case "state" -> new QuorumState(true, true, RING, List.of(NODE));
            case "device" -> fake(QuorumDevice.class);
            case "offer" -> reaction == 0;
            case "self" -> new GroupMember(NODE, 1);
            case "open" -> region((Integer) arguments[1]);
            case "close", "abandon" -> null;
            default -> later(result(kind, method.getName()));
        };
    }

    private void failIfConfigured() {
        if (reaction == REFUSED) {
            throw new CorosyncException(CorosyncStatus.ACCESS, "Simulated denial.");
        }
    }

    private CompletableFuture<@Nullable Object> later(@Nullable Object result) {
        CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
        Runnable settle = reaction == REFUSED || reaction == REFUSED_LATER
                ? () -> future.completeExceptionally(
                        new CorosyncException(CorosyncStatus.TRY_AGAIN, "Simulated temporary failure."))
                : () -> future.complete(result);
        if (reaction == LATER || reaction == REFUSED_LATER) {
            unsettled.add(settle);
        } else {
            settle.run();
        }
        return future;
    }

    private static @Nullable Object result(Class<?> kind, String method) throws Exception {
        NodeLink link = new NodeLink(0, "udp", true, true, false, 1500, "a".repeat(300), "b");
        NodeState node = new NodeState(NODE, true, true, 0, List.of(link));
        NodeVotes votes = new NodeVotes(NODE, NodeVotes.State.MEMBER, 1, 1, NodeVotes.DeviceFlags.NONE);
        return switch (kind.getSimpleName() + "." + method) {
            case "Cmap.get" -> CmapValue.of("text");
            case "Cmap.entries" -> new TreeMap<>(Map.of("some.key", CmapValue.unsigned8(1)));
            case "Cfg.nodes" -> List.of(node);
            case "Cfg.node" -> node;
            case "Cfg.addresses" -> List.of(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
            case "Cfg.reload" -> new ReloadResult(List.of(), List.of(), List.of());
            case "Cpg.groups" -> new TreeMap<>(Map.of(GroupName.of("g"), List.of(new GroupMember(NODE, 1))));
            case "Cpg.members" -> List.of(new GroupMember(NODE, 1));
            case "Quorum.settledState" -> new QuorumState(true, true, RING, List.of(NODE));
            case "Votequorum.info" -> new VotequorumInfo(votes, 1, 1, 1, Set.of(), 0, "d".repeat(300));
            case "Votequorum.nodes" -> List.of(votes);
            case "Votequorum.extraInformation" -> new byte[300];
            default -> null; // nothing comes back
        };
    }

    /** Sends a new listener one notification, immediately or later. */
    private void scheduleNotification(Object listener) {
        Runnable notification = () -> {
            if (listener instanceof QuorumListener quorum) {
                quorum.membershipChanged(new MembershipChange(RING, List.of(NODE), List.of(NODE), List.of()));
                quorum.quorumChanged(new QuorumState(true, true, RING, List.of(NODE)));
            } else if (listener instanceof VotequorumListener votequorum) {
                votequorum.nodesChanged(RING, List.of(NODE));
                votequorum.quorumChanged(true, List.of());
                votequorum.expectedVotesChanged(1);
            } else if (listener instanceof CmapListener cmap) {
                cmap.changed(new CmapEvent(CmapEvent.Kind.ADD, "some.key", CmapValue.of("x"), null));
            } else if (listener instanceof ShutdownListener cfg) {
                var _ = cfg.shutdownRequested(ShutdownMode.REQUEST);
            }
        };
        boolean isQuorum = listener instanceof QuorumListener || listener instanceof VotequorumListener;
        if (isQuorum && reaction != LATER) {
            notification.run();
        } else {
            unsettled.add(notification);
        }
    }

    private CpgSession joined(JoinRequest request, GroupListener listener) {
        CpgSession session = fake(CpgSession.class);
        GroupMember self = new GroupMember(NODE, request.processId());
        unsettled.add(() -> {
            listener.membershipChanged(new GroupChange(
                    "g", List.of(self), List.of(), List.of(new GroupChange.Changed(self, GroupChange.Reason.JOIN))));
            listener.ringChanged(RING, List.of(NODE));
            listener.delivered(self, ByteBuffer.allocate(reaction));
        });
        return session;
    }

    /**
     * A client's shared memory. Its first bytes are zero, except for what the server wrote or the previous region left.
     */
    private static SharedMemory.Region region(int sizeBytes) {
        ByteBuffer bytes = SHARED.slice(0, sizeBytes).order(ByteOrder.nativeOrder());
        return (SharedMemory.Region) Proxy.newProxyInstance(
                SharedMemory.class.getClassLoader(),
                new Class<?>[] {SharedMemory.Region.class},
                (proxy, method, arguments) -> method.getName().equals("bytes") ? bytes : null);
    }
}
