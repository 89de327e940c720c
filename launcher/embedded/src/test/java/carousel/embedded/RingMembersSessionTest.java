package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.framework.ConfigurationText;
import carousel.itest.doubles.SimulatedGroup;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingMembersSessionTest {
    @Test
    void announcesItsListAgainAfterItsSessionHasEnded(@TempDir Path directory) throws InterruptedException {
        SimulatedGroup group = new SimulatedGroup(1, 1);
        BlockingQueue<GroupMember> senders = new LinkedBlockingQueue<>();
        group.onSend((sender, message) -> senders.add(sender));
        ExecutorService steps = Executors.newSingleThreadExecutor();
        group.runOn(steps);
        MemberList list = MemberList.empty("orders").add(1, List.of("127.0.0.1"));
        Node unusedNode = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
        try (RingMembers members = new RingMembers(
                list,
                list.members().get(0),
                null,
                new NodeFiles(directory, new ConfigurationText(), Map.of()),
                new ListExchange("orders", 0, new ListFrames(null)),
                Duration.ofMinutes(1))) {
            members.attach(group.cpg(1), unusedNode);
            GroupMember first = senders.poll(1, TimeUnit.MINUTES);
            assertNotNull(first);

            group.endSessions(1, "it fell behind");
            GroupMember second = senders.poll(1, TimeUnit.MINUTES);
            assertNotNull(second);
            assertNotEquals(first, second);
        } finally {
            group.runOn(step -> {});
            steps.shutdown();
        }
    }
}
