package carousel.sample.java;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.embedded.ClusterNode;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;

/** Shows ordered messaging: each process sends a greeting, and all print the greetings in the same order. */
public final class FirstMessage {
    private FirstMessage() {}

    public static void main(String[] arguments) throws InterruptedException {
        SampleNode settings = SampleNode.parse(arguments);
        int size = settings.members().size();
        CountDownLatch allJoined = new CountDownLatch(1);
        CountDownLatch greetings = new CountDownLatch(size);
        GroupListener listener = new GroupListener() {
            @Override
            public void membershipChanged(GroupChange change) {
                if (change.members().size() == size) {
                    allJoined.countDown();
                }
            }

            @Override
            public void delivered(GroupMember sender, ByteBuffer message) {
                System.out.println(UTF_8.decode(message));
                greetings.countDown();
            }
        };
        try (ClusterNode node = settings.builder("greetings").start()) {
            CpgSession session = node.cpg().join("hall", listener);
            allJoined.await();
            session.multicast(ByteBuffer.wrap(("hello from " + node.name()).getBytes(UTF_8)));
            greetings.await();
        }
    }
}
