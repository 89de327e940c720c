package carousel.api.service;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.knet.Knet;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.node.NodeStatus;
import carousel.api.totem.Lease;
import carousel.api.totem.Votes;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/** Lets services such as cfg inspect, reconfigure and stop the node. Use it only on the event loop. */
@ProviderType
public interface NodeControl {
    /** Returns the running configuration. */
    ClusterConfiguration configuration();

    /**
     * Returns the directory for persistent state: {@code system.state_dir}, or the instance's own directory. It exists
     * and is writable.
     */
    Path stateDirectory();

    /** Returns a snapshot of the node's status. */
    NodeStatus status();

    /**
     * Reloads corosync.conf and applies either all changes or none. A new cluster key is only prepared: outgoing
     * packets use it after {@link #activateCrypto}, and the old key is accepted until {@link #cleanUpCrypto} (config
     * reference 9.1).
     *
     * <p>This method blocks the event loop while it reads the file. That makes the key change safe, because the token
     * cannot pass a member that does not have the new key yet. Unlike {@link #readAgain}, it also blocks while it
     * resolves host names.
     *
     * @return the changes that were applied
     * @throws ConfigurationException if the file cannot be used; the configuration is then unchanged
     */
    ReloadPlan reload() throws ConfigurationException;

    /**
     * Reads corosync.conf now, to be applied later. This splits {@link #reload} into two steps, neither of which blocks
     * on host name resolution.
     *
     * @throws ConfigurationException if no {@code ConfigurationReader} service is available
     */
    PendingReload readAgain() throws ConfigurationException;

    /**
     * Changes one configuration key on this node and applies either all resulting changes or none. The file is not
     * modified, so the next {@link #reload} reverts the change.
     *
     * @param key a key that is valid in corosync.conf, for example {@code totem.token}
     * @param value the new value, or null to remove the key
     * @return the changes that were applied. The future is completed on the event loop, and fails with a {@link
     *     ConfigurationException} if the node cannot run with the value
     */
    CompletableFuture<ReloadPlan> change(String key, @Nullable CmapValue value);

    /**
     * Opens a channel to the other nodes that bypasses the ring. It lasts until the node stops. See {@link
     * Knet#openChannel}.
     */
    Channel openChannel(int number, ChannelListener listener);

    /** Returns access to the node's counters. */
    NodeStatistics statistics();

    /** Forces the node to form a new ring, as the cmap key {@code runtime.force_gather} does. */
    void gather();

    /** Returns whether a key change is in progress: a new key is prepared, or the old key is still accepted. */
    boolean isCryptoChanging();

    /** Switches outgoing packets to the key that {@link #reload} prepared. Does nothing if there is none. */
    void activateCrypto();

    /** Discards the previous key. Does nothing if there is none. */
    void cleanUpCrypto();

    /** Shuts down the process cleanly, as SIGTERM does. The services are detached and the node leaves the ring. */
    void shutDown();

    /**
     * Terminates the process immediately, without notifying the other members.
     *
     * @param status the exit status
     */
    void exit(int status);

    /** Reports whether the current ring has enough votes. The quorum service calls this after each count. */
    void reportQuorum(boolean quorate);

    /** Reports the votes to the ring. The quorum service calls this when it is attached, and when they change. */
    void reportVotes(Votes votes);

    /**
     * Returns the current lease, and the times that apply to the current ring. A service that implements {@link
     * carousel.api.totem.LeaseListener} is notified of each change.
     */
    Lease lease();
}
