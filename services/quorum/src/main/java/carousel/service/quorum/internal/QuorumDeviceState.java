package carousel.service.quorum.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.service.LoopCalls;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.QuorumDevice;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of this node's quorum device: its name, whether it is alive, and its vote (services reference 4.5). Use it
 * on the event loop only.
 */
final class QuorumDeviceState {
    private static final Logger LOG = SubsystemLog.of("VOTEQ");

    private static final String DISABLED =
            "The quorum device is disabled because the reloaded configuration conflicts with it. See the log for details.";

    /** The operations that the device state needs from the service. */
    interface Cluster {
        /** Sends a message as soon as the ring accepts it. */
        void send(ByteBuffer message);

        /** Sends the votes and flags of this node and its device to all members. */
        void announce();

        /** Replaces this node's extra information; an empty array removes it. */
        void setExtraInformation(byte[] information);
    }

    private final Cluster cluster;
    private final VoteCount count;
    private final LoopTimer pollTimeout;
    private final LoopCalls calls;

    /** The device's name, which is the same on all nodes. Empty while no node has a device. */
    private String name = "";

    /** The result of a registration that has been sent but not delivered yet. */
    private @Nullable CompletableFuture<@Nullable Void> registration;
    /** Whether the synchronisation is waiting for the device's vote. */
    private boolean isPollAwaited;
    /** Whether the device has voted since the ring was formed. */
    private boolean polledForRing;

    QuorumDeviceState(Cluster cluster, VoteCount count, EventLoop loop, LoopCalls calls) {
        this.cluster = cluster;
        this.count = count;
        this.calls = calls;
        pollTimeout = loop.newTimer(this::pollTimedOut);
    }

    String name() {
        return name;
    }

    boolean isRegistered() {
        return count.own().has(VoterFlags.DEVICE_REGISTERED);
    }

    /** Cancels the timeout and fails a pending registration when the service is detached. */
    void close() {
        pollTimeout.cancel();
        CompletableFuture<@Nullable Void> waiting = registration;
        registration = null;
        if (waiting != null) {
            calls.fail(waiting, CorosyncStatus.LIBRARY, "The node stopped before the quorum device was registered.");
        }
    }

    // ---- calls from the device

    void register(String newName, CompletableFuture<@Nullable Void> result) {
        String error = nameError(newName);
        if (error != null) {
            calls.fail(result, CorosyncStatus.INVALID_PARAM, error);
        } else if (count.rules().device().disabled()) {
            LOG.error(
                    "Registration of quorum device is disabled by incorrect corosync.conf. See logs for more information");
            calls.fail(result, CorosyncStatus.ACCESS, DISABLED);
        } else if (isRegistered() && newName.equals(name)) {
            calls.done(result);
        } else if (isRegistered() || (!name.isEmpty() && !newName.equals(name))) {
            LOG.warn("A new qdevice with different name (new: {} old: {}) is trying to re-register!", newName, name);
            calls.fail(result, CorosyncStatus.EXIST, "The cluster already has the quorum device " + name + ".");
        } else if (registration != null) {
            calls.fail(
                    result,
                    CorosyncStatus.TRY_AGAIN,
                    "Another registration of a quorum device is in progress; try again.");
        } else {
            registration = result;
            cluster.send(VoteMessages.deviceRegistration(true, newName));
        }
    }

    void unregister(String oldName) {
        require(oldName);
        if (count.own().has(VoterFlags.EXTRA_INFORMATION)) {
            cluster.setExtraInformation(new byte[0]);
        }
        pollTimeout.cancel();
        isPollAwaited = false;
        setFlags(count.own().flags
                & ~VoterFlags.DEVICE); // send this first: Corosync keeps the name while any node has the device
        cluster.send(VoteMessages.deviceRegistration(false, oldName));
    }

    void rename(String oldName, String newName) {
        require(oldName);
        String error = nameError(newName);
        if (error != null) {
            throw new CorosyncException(CorosyncStatus.INVALID_PARAM, error);
        }
        cluster.send(VoteMessages.deviceRename(oldName, newName));
    }

    private static @Nullable String nameError(String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        return bytes > 0 && bytes <= QuorumDevice.MAX_NAME_BYTES && name.indexOf('\0') < 0
                ? null
                : "The name of the quorum device has " + bytes + " bytes, expected 1 to " + QuorumDevice.MAX_NAME_BYTES
                        + " bytes without a NUL character.";
    }

    void poll(String device, boolean castVote, RingId ring) {
        requireEnabled();
        require(device);
        if (!ring.equals(count.ring())) {
            throw new CorosyncException(
                    CorosyncStatus.MESSAGE_ERROR,
                    "The quorum device voted for ring " + ring + ", but the current ring is " + count.ring() + ".");
        }
        polledForRing = true;
        isPollAwaited = false;
        pollTimeout.start(TimeUnit.MILLISECONDS.toNanos(count.rules().device().timeoutMillis()));
        int flags = count.own().flags | VoterFlags.DEVICE_ALIVE;
        setFlags(VoterFlags.with(flags, VoterFlags.DEVICE_CASTS_VOTE, castVote));
    }

    void masterWins(String device, boolean wins) {
        requireEnabled();
        require(device);
        count.setMasterWins(wins);
        setFlags(VoterFlags.with(count.own().flags, VoterFlags.DEVICE_MASTER_WINS, wins));
    }

    /** Throws if a reload has disabled the quorum device. The device's last vote counts until it times out. */
    private void requireEnabled() {
        if (count.rules().device().disabled()) {
            throw new CorosyncException(CorosyncStatus.ACCESS, DISABLED);
        }
    }

    void requireRegistered() {
        if (!isRegistered()) {
            throw new CorosyncException(CorosyncStatus.NOT_EXIST, "No quorum device is registered with this node.");
        }
    }

    private void require(String device) {
        requireRegistered();
        if (!device.equals(name)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM, "The registered quorum device is " + name + ", not " + device + ".");
        }
    }

    private void setFlags(int flags) {
        if (flags != count.own().flags) {
            count.setDeviceFlags(flags);
            cluster.announce();
        }
    }

    private void pollTimedOut() {
        LOG.warn("lost contact with quorum device {}", name);
        isPollAwaited = false;
        setFlags(count.own().flags & ~(VoterFlags.DEVICE_ALIVE | VoterFlags.DEVICE_CASTS_VOTE));
    }

    // ---- messages from the ring

    void registrationReceived(boolean registers, String device, boolean isOwn, int senderNodeId) {
        LOG.debug(
                "Received qdevice op {} req from node {} [{}]",
                registers ? 1 : 0,
                Integer.toUnsignedString(senderNodeId),
                device);
        if (!registers) {
            unregistered(senderNodeId);
        } else if (isOwn) {
            registered(device);
        } else if (name.isEmpty()) {
            LOG.debug("Remote qdevice name recorded");
            name = device;
        } else if (!name.equals(device)) {
            LOG.warn("A new qdevice with different name (new: {} old: {}) is trying to register!", device, name);
        }
    }

    private void registered(String device) {
        CompletableFuture<@Nullable Void> result = registration;
        if (result == null) {
            return; // no request is pending; each synchronisation resends the registration
        }
        registration = null;
        if (!name.isEmpty() && !name.equals(device)) {
            calls.fail(result, CorosyncStatus.EXIST, "The cluster already has the quorum device " + name + ".");
            return;
        }
        name = device;
        setFlags(count.own().flags | VoterFlags.DEVICE_REGISTERED);
        calls.done(result);
    }

    private void unregistered(int senderNodeId) {
        count.deviceUnregistered(senderNodeId);
        if (!count.isDeviceRegistered()) {
            name = "";
        }
    }

    void renameReceived(String oldName, String newName, int senderNodeId) {
        LOG.debug(
                "Received qdevice name change req from node {} [from: {} to: {}]",
                Integer.toUnsignedString(senderNodeId),
                oldName,
                newName);
        if (oldName.equals(name)) {
            LOG.debug("Allowing qdevice rename");
            name = newName;
        }
    }

    // ---- in a synchronisation

    /** Records a new ring, for which the device has not voted yet. */
    void ringFormed() {
        polledForRing = false;
        isPollAwaited = false;
    }

    /** Makes the synchronisation wait for the vote of a device that is alive, unless it has voted for this ring already. */
    void awaitPoll() {
        VoteRules.Device rules = count.rules().device();
        boolean isAlive = count.own().has(VoterFlags.DEVICE_REGISTERED | VoterFlags.DEVICE_ALIVE);
        if (isAlive && !polledForRing && !rules.disabled()) {
            LOG.info("waiting for quorum device {} poll (but maximum for {} ms)", name, rules.syncTimeoutMillis());
            isPollAwaited = true;
            pollTimeout.start(TimeUnit.MILLISECONDS.toNanos(rules.syncTimeoutMillis()));
        }
    }

    boolean isAwaited() {
        return isPollAwaited;
    }
}
