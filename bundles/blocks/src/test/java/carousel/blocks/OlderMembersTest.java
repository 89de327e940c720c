package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.blocks.internal.admin.GroupAdministration;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.raft.GroupReplica;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member sends no command that would stop a member of release 0.3.0. */
class OlderMembersTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);
    private List<Integer> olderNodes = List.of(2, 3);

    /** Returns a replica whose status reports {@link #olderNodes}. */
    private Replica withOlderNodes(Replica replica) {
        return (Replica) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(replica, arguments);
                    if (!(result instanceof ReplicaStatus)) {
                        return result;
                    }
                    List<Object> fields = new ArrayList<>();
                    for (RecordComponent field : ReplicaStatus.class.getRecordComponents()) {
                        fields.add(
                                field.getName().equals("olderNodes")
                                        ? olderNodes
                                        : field.getAccessor().invoke(result));
                    }
                    return ReplicaStatus.class.getConstructors()[0].newInstance(fields.toArray());
                });
    }

    @Test
    void newCommandsAreRejectedUntilTheUpgradeHasFinished(@TempDir Path directory) {
        Environment environment = cluster.group.environment();
        ReplicaSettings settings = ReplicaSettings.of(Coordinator.DEFAULT_GROUP, Voters.NONE, Runnable::run);
        SharedObjects objects = new SharedObjects(
                machine -> withOlderNodes(GroupReplica.open(cluster.group.cpg(4), settings, machine, environment)),
                environment,
                SimulatedCallbacks.of(cluster.group),
                Limits.DEFAULT_MAX_STATE_BYTES);
        GroupAdministration administration =
                (GroupAdministration) objects.administration(Coordinator.DEFAULT_GROUP, environment, () -> null);
        long token = cluster.await(cluster.node(1).lock("jobs").acquireAsync()).fencingToken();
        Path file = directory.resolve("backup");
        cluster.await(administration.backupAsync(file));

        long index = objects.replica().status().commitIndex();
        for (CompletableFuture<?> operation : List.of(
                new Transaction(objects).commitAsync(),
                administration.forceReleaseAsync("jobs", token),
                administration.restoreAsync(file))) {
            NotAppliedException failure = cluster.failure(NotAppliedException.class, operation);
            assertEquals(CorosyncStatus.NOT_SUPPORTED, failure.status());
            assertTrue(String.valueOf(failure.getMessage()).contains("nodes [2, 3] run 0.3.0"), failure.getMessage());
        }
        assertEquals(index, objects.replica().status().commitIndex());

        olderNodes = List.of();
        assertTrue(cluster.await(new Transaction(objects).commitAsync()));
    }
}
