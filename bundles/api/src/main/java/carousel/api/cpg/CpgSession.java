package carousel.api.cpg;

import carousel.api.internal.cpg.InternalGroup;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A membership in one process group. All methods except {@link #offer}, {@link #multicastFragment} and {@link
 * #cancelFragments} are thread-safe. No method blocks, and all may be called from the session's listener.
 *
 * <p>A session survives a restart of the node within the same JVM, and rejoins its group automatically. Futures are
 * completed on a thread of the shared executor, in no particular order.
 */
@ProviderType
public interface CpgSession extends AutoCloseable {
    /** Returns the name of the group. */
    String group();

    /** Returns this member's identity in the group. Its node id is 0 until the node has started. */
    GroupMember self();

    /**
     * Returns a future that completes when this session has joined its group for the first time. It fails with
     * BAD_HANDLE if the session is closed before that, with TOO_BIG if the group is {@linkplain Cpg#MAX_GROUP_MEMBERS
     * full}, and with LIBRARY if the cpg bundle stops.
     */
    CompletableFuture<Void> joined();

    /**
     * Sends a message to all members of the group, including this one. The messages of one session keep their order.
     * Limit the number of pending results, so that a slow ring slows the sender down instead of filling its memory.
     *
     * @param message the payload between position and limit, which may be empty. It is not copied, so do not modify it
     *     until the future completes
     * @return a future that completes when the ring has accepted the message. Unless this node fails, every remaining
     *     member then receives it. The future fails with a {@link carousel.api.CorosyncException}: TRY_AGAIN if {@link
     *     #MAX_PENDING_MESSAGES} are already queued; BAD_HANDLE after {@link #close} or {@link
     *     GroupListener#sessionEnded}; LIBRARY if the cpg bundle has stopped; INTERRUPT if the membership changed
     *     between the fragments of a message longer than {@link Cpg#MAX_ATOMIC_MESSAGE_BYTES}, in which case no member
     *     receives it
     */
    CompletableFuture<Void> multicast(ByteBuffer message);

    /**
     * Sends a message like {@link #multicast(ByteBuffer)}, but reports only a failure. A successful send does not use
     * the shared executor, so its memory is freed even while other code occupies that pool.
     *
     * @param message the payload between position and limit. It is not copied, so never modify it afterwards
     * @param onFailure receives the exception, on the calling thread or a thread of the shared executor
     */
    void send(ByteBuffer message, Consumer<Throwable> onFailure);

    /**
     * Sends a message to the observers of an {@link InternalGroup} instead of its participants. The sender appears with
     * process id 0. The result is that of {@link #multicast}. It also fails with NOT_SUPPORTED if this session is not a
     * participant, and with TOO_BIG above {@link Cpg#MAX_ATOMIC_MESSAGE_BYTES}.
     */
    CompletableFuture<Void> multicastToObservers(ByteBuffer message);

    /**
     * Sends a message immediately or not at all, without a queue or a future. Call this method only on the node's event
     * loop. Messages that {@link #multicast} has queued are sent first.
     *
     * @param message the payload between position and limit, at most {@link Cpg#MAX_ATOMIC_MESSAGE_BYTES}. The buffer
     *     is copied and not modified
     * @return false if the message was not sent: the join is not complete, other messages are queued, the ring is
     *     synchronising or full, or the group's local listeners have a large backlog. {@link
     *     GroupListener#sendQueueAvailable} signals when to retry
     * @throws carousel.api.CorosyncException TOO_BIG if the message is too long; BAD_HANDLE after {@link #close} or
     *     {@link GroupListener#sessionEnded}; LIBRARY if the cpg bundle has stopped
     * @throws IllegalStateException if called on another thread
     */
    boolean offer(ByteBuffer message);

    /**
     * Sends one fragment of a message, so that the caller never has to hold the whole message. Call this method only on
     * the node's event loop. A session sends one fragmented message at a time: a first fragment cancels an incomplete
     * message, and so does a long message passed to {@link #multicast}. Wait for the result before sending the next
     * fragment, because the node keeps a copy of each fragment that the ring cannot accept yet.
     *
     * @param messageBytes the length of the whole message, at least 1 and the same for all its fragments
     * @param fragment the payload between position and limit, at most {@link Cpg#MAX_ATOMIC_MESSAGE_BYTES}. The buffer
     *     is copied and not modified
     * @return a future that completes when the ring has accepted the fragment, which may be before this method returns.
     *     It fails as that of {@link #multicast} does. It also fails with TOO_BIG if the fragment is too long, with
     *     INVALID_PARAM if the fragments do not add up to {@code messageBytes}, and with INTERRUPT if the message was
     *     cancelled
     * @throws IllegalStateException if called on another thread
     */
    CompletableFuture<Void> multicastFragment(FragmentType type, int messageBytes, ByteBuffer fragment);

    /**
     * Cancels the message that {@link #multicastFragment} has begun, so that the other members release its fragments.
     * Does nothing if there is no such message. Call this method only on the node's event loop.
     */
    void cancelFragments();

    /**
     * Returns whether this session can send and receive datagrams. Its listener must be a {@link DatagramListener}, and
     * its node must use knet or be a satellite of such a node. The result changes only together with the group's
     * membership or the ring, and is valid from the moment that the listener is notified of the session's own join.
     */
    boolean supportsDatagrams();

    /**
     * Sends a datagram to another member over the links, bypassing the ring. This also works while the ring is changing.
     * A datagram can be lost, duplicated or reordered, and no failure is reported. There is no flow control, so limit
     * the unconfirmed bytes: they share the network with the token.
     *
     * @param recipient a member whose session {@linkplain #supportsDatagrams supports datagrams}
     * @param datagram the payload between position and limit. It is not copied, so never modify it afterwards
     * @throws IllegalArgumentException if the payload is longer than {@link #MAX_DATAGRAM_BYTES}
     */
    void sendDatagram(GroupMember recipient, ByteBuffer datagram);

    /**
     * Returns how long this node may be paused or cut off without leaving its groups, or 0 if that is unknown. The
     * result changes only with the configuration.
     */
    long toleratedPauseMillis();

    /**
     * Returns whether this node's configuration has the section {@code satellites}. A process on a satellite leaves its
     * groups whenever the satellite changes its parent, although it keeps running.
     */
    boolean hasSatellites();

    /**
     * Returns the name of this node's cluster, or the empty string if it has none. The result is valid from the moment
     * that the listener is notified of the session's own join. The ring admits nodes with other names.
     */
    String clusterName();

    /** The maximum size of a datagram. */
    int MAX_DATAGRAM_BYTES = 32 << 10;

    /** The maximum number of messages that one session can queue for the ring. */
    int MAX_PENDING_MESSAGES = 1024;

    /**
     * Leaves the group. If the session's join has already been reported to its listener, the listener still receives
     * all events up to and including the session's leave. Queued messages fail with BAD_HANDLE.
     */
    @Override
    void close();

    /**
     * Ends the session as if its process had crashed. The other members see it leave with the reason PROCDOWN, and the
     * listener receives no further callbacks. This is meant for sessions that joined on behalf of another process.
     */
    void abandon();
}
