package carousel.api.internal.cpg;

import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A group listener that receives fragmented messages one fragment at a time, so that the node does not have to
 * reassemble them. It is meant for listeners that forward messages. {@link #delivered} receives only the unfragmented
 * messages.
 */
@ConsumerType
public interface FragmentListener extends GroupListener {
    /**
     * Handles a fragment. Other messages, and the fragments of other senders, can arrive between two fragments.
     *
     * <p>A message counts as delivered when its last fragment arrives, and the lengths of its fragments then add up to
     * {@code messageBytes}. The last fragment may never arrive. Discard an incomplete message when its sender leaves
     * the group or sends another first fragment. An empty first fragment with {@code messageBytes} 0 only cancels the
     * incomplete message.
     *
     * @param sender the member that sends the message
     * @param messageBytes the length of the whole message, as announced by the sender
     * @param fragment the payload between position and limit. It is valid only during the call and must not be modified
     */
    void fragmentDelivered(GroupMember sender, FragmentType type, int messageBytes, ByteBuffer fragment);
}
