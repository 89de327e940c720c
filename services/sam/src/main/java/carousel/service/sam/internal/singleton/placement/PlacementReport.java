package carousel.service.sam.internal.singleton.placement;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import carousel.service.sam.internal.singleton.placement.Resources.Fencing;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The only message of the placement: the whole state of one node. Each report replaces the sender's previous one.
 *
 * @param highestToken no fencing token that the sender has seen is higher
 * @param isLeaving whether the sender is stopping cleanly, and will start no further instance
 * @param entries the sender's applications, by name
 * @param acknowledged the pending claims that the sender has seen
 * @param maintenance the sender's maintenance modes
 * @param progress the details of the sender's applications, by name
 * @param resources what the sender's singletons occupy, by name
 * @param hostId the sender's {@link TakeoverDelay#reported host id}
 * @param proven the singletons that have run on the sender with their present settings. It is null for a node of
 *     0.8.0, which also ignores {@code shutdown} and {@code forcedMoves}
 * @param forcedMoves the singletons for which a {@code move --force} is running on the sender
 */
record PlacementReport(
        long highestToken,
        boolean isLeaving,
        Map<String, Entry> entries,
        Set<Claim> acknowledged,
        Modes maintenance,
        Map<String, Progress> progress,
        Map<String, Resources> resources,
        long hostId,
        Shutdown shutdown,
        @Nullable Set<String> proven,
        Set<String> forcedMoves) {
    private static final int VERSION = 1;

    /**
     * The sender's copy of the maintenance modes.
     *
     * @param isStored whether this copy is on the sender's disk
     * @param isCurrent whether it contains all completed changes (see {@link MaintenanceReplica})
     * @param isDelaying whether the sender acknowledges no claim, because its takeover delay is running
     * @param ringSequence the ring in which the sender made the report
     * @param overridden the singletons that an administrator has allowed to start without a current copy
     */
    record Modes(
            MaintenanceModes modes,
            boolean isStored,
            boolean isCurrent,
            boolean isDelaying,
            long ringSequence,
            Set<String> overridden) {}

    /**
     * One application on one node. Each token is 0 if there is none.
     *
     * @param claimToken the token of the instance that the node runs or wants to start
     * @param isStarted whether that instance may be running; otherwise the claim is pending
     * @param newestToken the token of the newest instance on any node
     * @param isIncumbent whether the node ran that instance, and wants to run the next
     * @param crashLoopToken the token of the instance after which the node last gave up
     */
    record Entry(
            Availability availability,
            long claimToken,
            boolean isStarted,
            long newestToken,
            boolean isIncumbent,
            long crashLoopToken) {
        boolean isCandidate() {
            return availability == Availability.READY || availability == Availability.BUSY;
        }

        boolean mayBeRunning() {
            return isStarted || availability == Availability.UNCOORDINATED;
        }
    }

    /** A node's request to start an instance. A node never uses a token twice, not even for another application. */
    record Claim(int nodeId, long token) {}

    /** Returns whether the sender runs no instance, and will start none. */
    boolean isHandedOver() {
        return isLeaving && entries.values().stream().noneMatch(Entry::mayBeRunning);
    }

    Fencing fencing(String name) {
        Resources reported = resources.get(name);
        return reported == null ? Fencing.NONE : reported.fencing();
    }

    ByteBuffer encode() {
        Encoder out = new Encoder().putByte(VERSION).putLong(highestToken).putBoolean(isLeaving);
        out.putShort(entries.size());
        entries.forEach((name, entry) -> out.putUtf(name)
                .putUtf(entry.availability().name())
                .putLong(entry.claimToken())
                .putBoolean(entry.isStarted())
                .putLong(entry.newestToken())
                .putBoolean(entry.isIncumbent())
                .putLong(entry.crashLoopToken()));
        out.putShort(acknowledged.size());
        acknowledged.forEach(claim -> out.putInt(claim.nodeId()).putLong(claim.token()));
        maintenance.modes().write(out);
        out.putBoolean(maintenance.isStored())
                .putBoolean(maintenance.isCurrent())
                .putBoolean(maintenance.isDelaying());
        out.putShort(progress.size());
        progress.forEach((name, each) -> each.write(out.putUtf(name)));
        Resources.write(resources, out);
        out.putLong(maintenance.ringSequence())
                .putShort(maintenance.overridden().size());
        maintenance.overridden().forEach(out::putUtf);
        Resources.writeFencing(resources, out);
        out.putLong(hostId);
        if (proven != null) {
            shutdown.write(out);
            out.putShort(proven.size());
            proven.forEach(out::putUtf);
            out.putShort(forcedMoves.size());
            forcedMoves.forEach(out::putUtf);
        }
        return out.toBuffer();
    }

    /** Decodes a message. Ignores trailing bytes, so that a later release can append fields. */
    static PlacementReport decode(ByteBuffer message) throws IOException {
        try {
            return read(new Decoder(message));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("it is truncated, contains invalid text, or is from an unsupported release", e);
        }
    }

    private static PlacementReport read(Decoder in) throws IOException {
        int version = in.getUnsignedByte();
        if (version != VERSION) {
            throw new IOException("its format version is " + version + ", expected " + VERSION);
        }
        long highestToken = token(in, FencingTokens.MAX_TOKEN);
        boolean isLeaving = in.getBoolean();
        Map<String, Entry> entries = new HashMap<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            entries.put(
                    in.getUtf(),
                    new Entry(
                            availability(in),
                            token(in, highestToken),
                            in.getBoolean(),
                            token(in, highestToken),
                            in.getBoolean(),
                            token(in, highestToken)));
        }
        Set<Claim> acknowledged = new HashSet<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            acknowledged.add(new Claim(in.getInt(), token(in, highestToken)));
        }
        MaintenanceModes modes = MaintenanceModes.read(in, highestToken);
        boolean isStored = in.getBoolean();
        boolean isCurrent = in.getBoolean();
        boolean isDelaying = in.getBoolean();
        Map<String, Progress> progress = readProgress(in);
        Map<String, Resources> resources = Resources.read(in);
        Modes maintenance = new Modes(modes, isStored, isCurrent, isDelaying, in.getLong(), readNames(in));
        Resources.readFencing(resources, in);
        long hostId = in.getLong();
        // For nodes of 0.8.0: their reports end here.
        boolean hasShutdown = in.hasRemaining();
        return new PlacementReport(
                highestToken,
                isLeaving,
                entries,
                acknowledged,
                maintenance,
                progress,
                resources,
                hostId,
                hasShutdown ? Shutdown.read(in) : Shutdown.NONE,
                hasShutdown ? readNames(in) : null,
                hasShutdown ? readNames(in) : Set.of());
    }

    private static Set<String> readNames(Decoder in) {
        Set<String> names = new HashSet<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            names.add(in.getUtf());
        }
        return names;
    }

    private static Map<String, Progress> readProgress(Decoder in) {
        Map<String, Progress> progress = new HashMap<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            progress.put(in.getUtf(), Progress.read(in));
        }
        return progress;
    }

    private static Availability availability(Decoder in) throws IOException {
        String name = in.getUtf();
        try {
            return Availability.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new IOException("it has an unknown application state", e);
        }
    }

    private static long token(Decoder in, long max) throws IOException {
        long token = in.getLong();
        if (token < 0 || token > max) {
            throw new IOException("it has the token " + token + ", expected 0 to " + max);
        }
        return token;
    }
}
