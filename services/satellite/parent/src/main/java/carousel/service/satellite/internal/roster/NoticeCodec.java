package carousel.service.satellite.internal.roster;

import carousel.api.satellite.SatelliteStatus.State;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.satellite.link.PeerText;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link Notice}. The format is big endian: prefix (5 bytes), version (u8), type (u8), fields, padding.
 *
 * <p>The prefix and the padding make a notice a well-formed {@link RosterMessage} that has no effect: RESUME for node
 * 0, which does not exist.
 *
 * <p>For nodes of 0.8.0: they ignore the fields after those that they know, and send only padding there.
 *
 * <ul>
 *   <li>A report and a response to PREPARE end with one more byte, whose absence marks a parent whose moves lose
 *       messages. The report's first flag tells such a parent that rebalancing is off, so it stops that too.
 *   <li>Outcomes end with their releases and then their credentials. 0.8.0 sends no credentials, and both releases omit
 *       a tail that has no information.
 * </ul>
 */
public final class NoticeCodec {
    private static final byte[] PREFIX =
            RosterMessage.of(RosterMessage.Kind.RESUME, 0, List.of()).bytes().array();
    private static final int VERSION = 1;

    private static final int REPORT = 0;
    private static final int TAKE = 1;
    private static final int UNPIN = 2;
    private static final int OUTCOMES = 3;
    private static final int REACHES = 4;
    private static final int PREPARE = 5;
    private static final int PREPARED = 6;
    private static final int UNPREPARED = 7;
    private static final int STAYED = 8;

    // The last byte of a report.
    private static final int REBALANCING_OFF = 1;
    private static final int REBALANCING_ON = 2;

    /** A state is encoded as its index in this list. */
    private static final List<State> STATES = List.of(State.CONNECTED, State.UNREACHABLE, State.AUTHENTICATION_FAILED);

    /** A reach is encoded as its index in this list. */
    private static final List<Reach> SENT_REACHES =
            List.of(Reach.CONFIRMED, Reach.UNTESTED, Reach.UNREACHABLE, Reach.AUTHENTICATION_FAILED);

    private static final int MAX_ENTRIES = 65_535;

    private NoticeCodec() {}

    static boolean isNotice(ByteBuffer message) {
        return message.remaining() > PREFIX.length
                && message.slice(message.position(), PREFIX.length).equals(ByteBuffer.wrap(PREFIX));
    }

    public static ByteBuffer encode(Notice notice) {
        Encoder out = new Encoder().putRaw(PREFIX).putByte(VERSION);
        writeBody(out, notice);
        return out.putRaw(new byte[Math.floorMod(PREFIX.length - out.size(), Integer.BYTES)])
                .toBuffer();
    }

    private static void writeBody(Encoder out, Notice notice) {
        if (notice instanceof Notice.Report report) {
            out.putByte(REPORT);
            out.putBoolean(report.isEnabled() && !report.isLossless());
            out.putBoolean(report.isReady());
            writeIds(out, report.departures().keySet());
            for (int count : report.departures().values()) {
                out.putInt(count);
            }
            writeIds(out, report.pinned());
            if (report.isLossless()) {
                out.putByte(report.isEnabled() ? REBALANCING_ON : REBALANCING_OFF);
            }
        } else if (notice instanceof Notice.Take take) {
            out.putByte(TAKE);
            writeIds(out, take.satellites());
        } else if (notice instanceof Notice.Prepare prepare) {
            out.putByte(PREPARE);
            out.putInt(prepare.target());
            writeIds(out, prepare.satellites());
        } else if (notice instanceof Notice.Prepared prepared) {
            out.putByte(PREPARED);
            writeIds(out, prepared.satellites());
            out.putBoolean(prepared.isLossless());
        } else if (notice instanceof Notice.Unprepared unprepared) {
            out.putByte(UNPREPARED);
            out.putInt(unprepared.satellite());
            out.putUtf(unprepared.reason());
        } else if (notice instanceof Notice.Stayed stayed) {
            out.putByte(STAYED);
            writeIds(out, stayed.satellites());
            out.putUtf(stayed.reason());
        } else if (notice instanceof Notice.Unpin unpin) {
            out.putByte(UNPIN);
            out.putInt(unpin.satellite());
        } else if (notice instanceof Notice.Outcomes outcomes) {
            out.putByte(OUTCOMES);
            writeIds(out, outcomes.bySatellite().keySet());
            for (Notice.Outcome outcome : outcomes.bySatellite().values()) {
                Instant expiry = outcome.certificateExpiry();
                out.putByte(STATES.indexOf(outcome.state()));
                out.putUtf(outcome.reason());
                out.putLong(expiry == null ? 0 : expiry.toEpochMilli());
            }
            boolean hasCredentials =
                    outcomes.bySatellite().values().stream().anyMatch(outcome -> outcome.anchorId() != 0);
            if (hasCredentials
                    || outcomes.bySatellite().values().stream()
                            .anyMatch(outcome -> !outcome.release().isEmpty())) {
                out.putList(outcomes.bySatellite().values(), (outcome, list) -> list.putUtf(outcome.release()));
            }
            if (hasCredentials) {
                for (Notice.Outcome outcome : outcomes.bySatellite().values()) {
                    out.putLong(outcome.certificateStart().toEpochMilli());
                    out.putLong(outcome.anchorId());
                }
            }
        } else if (notice instanceof Notice.Reaches reaches) {
            out.putByte(REACHES);
            out.putBoolean(reaches.isComplete());
            writeIds(out, reaches.bySatellite().keySet());
            for (Reach reach : reaches.bySatellite().values()) {
                out.putByte(SENT_REACHES.indexOf(reach));
            }
        }
    }

    private static void writeIds(Encoder out, Collection<Integer> ids) {
        out.putList(ids, (id, list) -> list.putInt(id));
    }

    /**
     * Parses a message for which {@link #isNotice} is true. Ignores trailing bytes, so that later releases can add
     * fields.
     *
     * @return null if the version or type is unknown
     * @throws IllegalArgumentException if the message is malformed
     */
    public static @Nullable Notice decode(ByteBuffer message) {
        Decoder in = new Decoder(message.duplicate().position(message.position() + PREFIX.length));
        try {
            if (in.getUnsignedByte() != VERSION) {
                return null;
            }
            return switch (in.getUnsignedByte()) {
                case REPORT -> readReport(in);
                case TAKE -> new Notice.Take(readIds(in));
                case PREPARE -> new Notice.Prepare(in.getInt(), readIds(in));
                case PREPARED -> new Notice.Prepared(readIds(in), addedByte(in) != 0);
                case UNPREPARED -> new Notice.Unprepared(in.getInt(), PeerText.printable(in.getUtf()));
                case STAYED -> new Notice.Stayed(readIds(in), PeerText.printable(in.getUtf()));
                case UNPIN -> new Notice.Unpin(in.getInt());
                case OUTCOMES -> readOutcomes(in);
                case REACHES -> readReaches(in);
                default -> null;
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the notice is truncated", e);
        }
    }

    private static Notice readReport(Decoder in) {
        boolean isEnabled = in.getBoolean();
        boolean isReady = in.getBoolean();
        Map<Integer, Integer> departures = new TreeMap<>();
        for (int parent : readIds(in)) {
            departures.put(parent, in.getInt());
        }
        Set<Integer> pinned = new TreeSet<>(readIds(in));
        int rebalancing = addedByte(in);
        return new Notice.Report(
                isEnabled || rebalancing == REBALANCING_ON, isReady, departures, pinned, rebalancing != 0);
    }

    /** Returns the optional last byte, or 0. */
    private static int addedByte(Decoder in) {
        ByteBuffer rest = in.rest();
        return rest.hasRemaining() ? rest.get() : 0;
    }

    private static Notice readOutcomes(Decoder in) {
        Map<Integer, Notice.Outcome> outcomes = new TreeMap<>();
        List<Integer> satellites = readIds(in);
        for (int satellite : satellites) {
            int state = in.getUnsignedByte();
            if (state >= STATES.size()) {
                throw new IllegalArgumentException("unknown satellite state " + state);
            }
            String reason = PeerText.printable(in.getUtf());
            long expiryMillis = in.getLong();
            Instant expiry = expiryMillis > 0 ? Instant.ofEpochMilli(expiryMillis) : null;
            outcomes.put(satellite, new Notice.Outcome(STATES.get(state), reason, expiry, ""));
        }
        // Without the releases, only the padding follows, which is shorter than a number.
        ByteBuffer rest = in.rest();
        Decoder releases = new Decoder(rest);
        if (rest.remaining() >= Integer.BYTES && releases.getInt() == satellites.size()) {
            for (int satellite : satellites) {
                String release = PeerText.printable(releases.getUtf());
                outcomes.computeIfPresent(
                        satellite,
                        (id, old) -> new Notice.Outcome(old.state(), old.reason(), old.certificateExpiry(), release));
            }
            readCredentials(releases.rest(), satellites, outcomes);
        }
        return new Notice.Outcomes(outcomes);
    }

    private static void readCredentials(
            ByteBuffer rest, List<Integer> satellites, Map<Integer, Notice.Outcome> outcomes) {
        if (rest.remaining() < Integer.BYTES) {
            return; // only the padding
        }
        Decoder in = new Decoder(rest);
        for (int satellite : satellites) {
            Instant start = Instant.ofEpochMilli(in.getLong());
            long anchorId = in.getLong();
            outcomes.computeIfPresent(satellite, (id, old) -> old.withCredentials(start, anchorId));
        }
    }

    private static Notice readReaches(Decoder in) {
        boolean isComplete = in.getBoolean();
        Map<Integer, Reach> reaches = new TreeMap<>();
        for (int satellite : readIds(in)) {
            int reach = in.getUnsignedByte();
            if (reach >= SENT_REACHES.size()) {
                throw new IllegalArgumentException("unknown result of a spare connection " + reach);
            }
            reaches.put(satellite, SENT_REACHES.get(reach));
        }
        return new Notice.Reaches(isComplete, reaches);
    }

    private static List<Integer> readIds(Decoder in) {
        int count = in.getInt();
        if (count < 0 || count > MAX_ENTRIES) {
            throw new IllegalArgumentException("a list has " + count + " entries, expected at most " + MAX_ENTRIES);
        }
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(in.getInt());
        }
        return ids;
    }
}
