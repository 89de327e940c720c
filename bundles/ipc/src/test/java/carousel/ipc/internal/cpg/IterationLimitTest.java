package carousel.ipc.internal.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.os.SharedMemory;
import carousel.ipc.internal.message.ClientQuota;
import carousel.ipc.internal.message.FakeClient;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IterationLimitTest {
    private final FakeClient client = new FakeClient();
    private final ClientQuota quota = Iteration.quota(8 << 20);
    private final SortedMap<GroupName, List<GroupMember>> groups = new TreeMap<>();

    private <T> T fake(Class<T> kind) {
        AutoCloseable subscription = () -> {};
        return kind.cast(Proxy.newProxyInstance(
                kind.getClassLoader(),
                new Class<?>[] {kind},
                (_, method, _) ->
                        method.getName().equals("groups") ? CompletableFuture.completedFuture(groups) : subscription));
    }

    private CpgIpcSession connect() {
        return new CpgIpcSession(
                fake(Cpg.class),
                new ZeroCopyBuffers(fake(SharedMemory.class), Path.of("unused"), 0, new MappingQuota(0)),
                new LongMessageBudget(0),
                new LargeGroups(),
                quota.open(client),
                CompletableFuture.completedFuture(1),
                client);
    }

    private int countAccepted(CpgIpcSession session) {
        int accepted = 0;
        for (int i = 0; i < 100; i++) {
            session.request(
                    CpgRequests.ITERATE,
                    FakeClient.request(CpgRequests.ITERATE, 160).putInt(152, CpgRequests.ALL));
            accepted += client.last().getInt(16) == 1 ? 1 : 0;
        }
        assertEquals(CorosyncStatus.TOO_BIG.number(), client.last().getInt(16));
        return accepted;
    }

    @Test
    void limitsOpenIterationsByTheirSize() {
        for (int i = 0; i < 1000; i++) {
            groups.put(GroupName.of("tenant-" + i), List.of(new GroupMember(1, i)));
        }
        CpgIpcSession session = connect();
        assertEquals(4, countAccepted(session));
        session.request(
                CpgRequests.ITERATION_END,
                FakeClient.request(CpgRequests.ITERATION_END, 24).putLong(16, 1));
        assertEquals(1, countAccepted(session));
        session.closed();
        assertEquals(4, countAccepted(connect()));
    }
}
