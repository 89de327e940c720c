package carousel.sample.java;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.GroupMember;
import carousel.blocks.ReplicatedState;
import carousel.blocks.StateMachine;
import carousel.embedded.ClusterNode;
import java.nio.ByteBuffer;

/** Shows a custom replicated state machine: a guest book. Its entries survive a restart of all members. */
public final class GuestBook implements StateMachine {
    private volatile String lines = "";

    @Override
    public byte[] apply(GroupMember sender, long revision, ByteBuffer line) {
        lines += UTF_8.decode(line) + "\n";
        return new byte[0];
    }

    @Override
    public byte[] save() {
        return lines.getBytes(UTF_8);
    }

    @Override
    public void load(byte[] saved) {
        lines = new String(saved, UTF_8);
    }

    public String lines() {
        return lines;
    }

    public static void main(String[] arguments) throws InterruptedException {
        SampleNode settings = SampleNode.parse(arguments);
        GuestBook book = new GuestBook();
        try (ClusterNode node = settings.builder("inn").start();
                ReplicatedState state = ReplicatedState.join(
                        node.cpg(), "guests", settings.members().size(), book)) {
            state.ready().join();
            state.submit(UTF_8.encode(node.name() + " was here")).join();
            System.out.print(book.lines());
            Thread.currentThread().join(); // Keep running, because the other members need a majority.
        }
    }
}
