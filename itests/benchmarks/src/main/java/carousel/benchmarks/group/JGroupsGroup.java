package carousel.benchmarks.group;

import java.nio.ByteBuffer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;

/** A channel of JGroups. */
final class JGroupsGroup implements Group {
    private final JChannel channel;

    /** Connects with a stack of protocols, which is a file or a resource. */
    JGroupsGroup(String stack, String address, Inbox inbox) throws Exception {
        System.setProperty("jgroups.bind_addr", address);
        channel = new JChannel(stack).name(address);
        channel.setReceiver(new Receiver() {
            @Override
            public void viewAccepted(View view) {
                inbox.members(view.size());
            }

            @Override
            public void receive(Message message) {
                inbox.delivered(ByteBuffer.wrap(message.getArray(), message.getOffset(), message.getLength()));
            }
        });
        channel.connect("bench");
    }

    @Override
    public void send(byte[] message) throws Exception {
        channel.send(new BytesMessage(null, message));
    }

    @Override
    public void close() {
        channel.close();
    }
}
