/**
 * Carries Raft's messages in datagrams, which are small and can be lost, duplicated or reordered (replication 4.3).
 *
 * <p>Raft is safe on such a network, but it would be slow: a message of a megabyte would rarely arrive whole, and
 * sending it at once would fill the socket buffers that the token also needs. A <i>stream</i> therefore carries the
 * messages for one member in order, retransmits the missing bytes, and limits the unconfirmed bytes to a window. No
 * safety rule depends on it. A stream that one side has forgotten starts again, and its queued messages are lost.
 */
@NullMarked
package carousel.blocks.internal.raft.stream;

import org.jspecify.annotations.NullMarked;
