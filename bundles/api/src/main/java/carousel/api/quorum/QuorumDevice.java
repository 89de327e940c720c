package carousel.api.quorum;

import carousel.api.totem.RingId;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The calls that a quorum device makes to its node (votequorum_qdevice_register(3), services reference 4.5). A quorum
 * device is an arbiter outside the cluster that contributes votes. Each node can register one device, and all nodes
 * must use the same name. A name has 1 to {@value #MAX_NAME_BYTES} UTF-8 bytes and contains no NUL.
 *
 * <p>All methods are thread-safe and do not block. Futures are completed on a thread of the shared executor. They
 * fail with a {@link carousel.api.CorosyncException}:
 *
 * <ul>
 *   <li>NOT_EXIST: no device is registered with this node
 *   <li>INVALID_PARAM: the name is invalid, or differs from the registered name
 *   <li>ACCESS: a reload disabled the device because it conflicts with other quorum options. This does not affect
 *       {@link #unregister} and {@link #rename}
 *   <li>LIBRARY: votequorum is not running on this node
 * </ul>
 */
@ProviderType
public interface QuorumDevice {
    /** The maximum length of a device name in UTF-8 bytes. */
    int MAX_NAME_BYTES = 254;

    /**
     * Registers the device with this node. Registering the same name again has no effect.
     *
     * @return a future that completes when the ring has delivered the registration. It fails with EXIST if the cluster
     *     has a device with a different name, and with TRY_AGAIN if another registration is in progress
     */
    CompletableFuture<Void> register(String name);

    /** Unregisters the device from this node. */
    CompletableFuture<Void> unregister(String name);

    /** Renames the device. */
    CompletableFuture<Void> rename(String oldName, String newName);

    /**
     * Reports that the device is alive, and casts or withholds its vote. The device must call this at least once every
     * {@code quorum.device.timeout} milliseconds; otherwise its vote no longer counts.
     *
     * @param castVote whether the device votes for this node's partition
     * @param ring the ring that the vote applies to; the future fails with MESSAGE_ERROR if this is not the current
     *     ring
     */
    CompletableFuture<Void> poll(String name, boolean castVote, RingId ring);

    /** Sets whether the device's vote alone makes a partition quorate, regardless of the other votes. */
    CompletableFuture<Void> masterWins(String name, boolean wins);
}
