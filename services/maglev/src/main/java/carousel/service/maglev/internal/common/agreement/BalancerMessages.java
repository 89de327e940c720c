package carousel.service.maglev.internal.common.agreement;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.maglev.internal.common.config.MapKeys;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes and decodes the messages of the balancer group. Numbers are big endian. A string is a 4-byte length and UTF-8
 * bytes. A list is a 4-byte count and its elements.
 *
 * <pre>
 * version 1, kind 1 (state)    view i32, epoch i64, version i64, age i64, keys (string, string),
 *                              steps (string, i32), results
 *            kind 2 (change)   view i32, keys (string, present u8, string if present)
 *            kind 3 (health)   results
 *            kind 4 (steps)    backends (string, i32)
 *            kind 5 (settle)   view i32
 *            kind 6 (candidacy)  see CandidacyFormat
 *            kind 7 (links)    see CandidacyFormat
 *            kind 8 (flows)    see FlowReport
 *            kind 9 (claimed)  name string
 *            kind 10 (file)    overlay, current u8, the file's changes of the overlay's base, reread u8
 *            kind 11 (adoption)  view i32, version i64, changes, file (string, string)
 *            kind 12 (small NAT tables)  nothing
 *            overlay           version i64, base (string, string), changes as in kind 2
 *            results           dead (string), complete u8
 * </pre>
 */
public final class BalancerMessages {
    private static final int VERSION = 1;
    private static final int STATE = 1;
    private static final int CHANGE = 2;
    private static final int HEALTH = 3;
    private static final int STEPS = 4;
    private static final int SETTLE = 5;
    private static final int CANDIDACY = 6;
    private static final int LINKS = 7;
    private static final int FLOWS = 8;
    private static final int CLAIMED = 9;
    private static final int FILE = 10;
    private static final int ADOPTION = 11;
    private static final int SMALL_NAT_TABLES = 12;
    private static final int MAX_TEXT_BYTES = 65_536;

    private BalancerMessages() {}

    public sealed interface Message
            permits State,
                    Change,
                    Health,
                    Steps,
                    Settle,
                    ElectionMessage,
                    FlowReport,
                    FileReport,
                    Adoption,
                    SmallNatTables {}

    /** A message about the owners of the floating addresses. */
    public sealed interface ElectionMessage extends Message permits OwnerCandidacy, LinkReport, Claimed {}

    /** Reports that the sender's notify commands for the state MASTER of a section have finished. */
    public record Claimed(String name) implements ElectionMessage {}

    /**
     * A balancer's complete state, which it sends whenever members have joined the process group.
     *
     * @param view a hash of the group's members at the time of sending
     * @param ageMillis how long the configuration keys have been in effect
     * @param results the sender's health check results
     */
    public record State(
            int view,
            long epoch,
            long version,
            long ageMillis,
            SortedMap<String, String> keys,
            SortedMap<String, Integer> steps,
            HealthResults results)
            implements Message {}

    /** A proposal to set keys, or to delete those with an empty value. {@code view} is as in {@link State}. */
    public record Change(int view, SortedMap<String, Optional<String>> keys) implements Message {}

    /**
     * The sender's section of corosync.conf, which it sends before its {@link State} and whenever a component changes.
     *
     * @param isCurrent whether the overlay describes keys that have changed since the balancers started
     * @param hasReread whether the sender has read its file since one of the file's keys last got another value
     */
    public record FileReport(Overlay overlay, boolean isCurrent, SortedMap<String, String> file, boolean hasReread)
            implements Message {}

    /** A {@link Change} that makes the keys of {@code version} those of {@code file}, which all members have. */
    public record Adoption(Change change, long version, SortedMap<String, String> file) implements Message {}

    /** Precedes the sender's {@link State}, and reports that it is no {@link PreviousRelease}. */
    public record SmallNatTables() implements Message {}

    /** The sender's health check results, which it sends whenever they change. */
    public record Health(HealthResults results) implements Message {}

    /** The next slow start step, by backend. Slow start raises a new backend's share of the traffic in steps. */
    public record Steps(SortedMap<String, Integer> steps) implements Message {}

    /**
     * Makes all balancers stop waiting for {@link State} messages from the members whose hash is {@code view}. A member
     * that has not sent its state does not count as a balancer.
     */
    public record Settle(int view) implements Message {}

    public static ByteBuffer encode(Message message) {
        Encoder output = new Encoder().putByte(VERSION);
        write(output, message);
        return output.toBuffer();
    }

    private static void write(Encoder output, Message message) {
        switch (message) {
            case State state -> {
                output.putByte(STATE);
                output.putInt(state.view());
                output.putLong(state.epoch());
                output.putLong(state.version());
                output.putLong(state.ageMillis());
                writeKeys(output, state.keys());
                write(output, state.steps());
                write(output, state.results());
            }
            case Change change -> {
                output.putByte(CHANGE);
                output.putInt(change.view());
                writeChanges(output, change.keys());
            }
            case FileReport report -> {
                output.putByte(FILE);
                report.overlay().write(output);
                output.putBoolean(report.isCurrent());
                writeChanges(output, MapKeys.difference(report.overlay().base(), report.file()));
                output.putBoolean(report.hasReread());
            }
            case Adoption adoption -> {
                output.putByte(ADOPTION);
                output.putInt(adoption.change().view());
                output.putLong(adoption.version());
                writeChanges(output, adoption.change().keys());
                writeKeys(output, adoption.file());
            }
            case Health health -> {
                output.putByte(HEALTH);
                write(output, health.results());
            }
            case Settle settle -> {
                output.putByte(SETTLE);
                output.putInt(settle.view());
            }
            case OwnerCandidacy candidacy -> {
                output.putByte(CANDIDACY);
                CandidacyFormat.write(output, candidacy);
            }
            case LinkReport report -> {
                output.putByte(LINKS);
                CandidacyFormat.write(output, report);
            }
            case FlowReport report -> {
                output.putByte(FLOWS);
                report.write(output);
            }
            case SmallNatTables _ -> output.putByte(SMALL_NAT_TABLES);
            case Claimed claimed -> {
                output.putByte(CLAIMED);
                output.putString(claimed.name());
            }
            default -> {
                output.putByte(STEPS);
                write(output, ((Steps) message).steps());
            }
        }
    }

    static void writeKeys(Encoder output, SortedMap<String, String> keys) {
        output.putInt(keys.size());
        keys.forEach((key, value) ->
                output.putString(PreviousRelease.swapFallbackName(key)).putString(value));
    }

    static void writeChanges(Encoder output, SortedMap<String, Optional<String>> changes) {
        output.putInt(changes.size());
        changes.forEach((key, value) -> {
            output.putString(PreviousRelease.swapFallbackName(key)).putBoolean(value.isPresent());
            value.ifPresent(output::putString);
        });
    }

    private static void write(Encoder output, SortedMap<String, Integer> steps) {
        output.putInt(steps.size());
        for (Map.Entry<String, Integer> entry : steps.entrySet()) {
            output.putString(entry.getKey());
            output.putInt(entry.getValue());
        }
    }

    private static void write(Encoder output, HealthResults results) {
        output.putInt(results.dead().size());
        for (String name : new TreeSet<>(results.dead())) {
            output.putString(name);
        }
        output.putBoolean(results.isComplete());
    }

    /** Returns whether a message is an {@link ElectionMessage}, without decoding it. */
    public static boolean isForElection(ByteBuffer message) {
        int kind = message.remaining() > 1 ? message.get(message.position() + 1) : 0;
        return kind == CANDIDACY || kind == LINKS || kind == CLAIMED;
    }

    /** Returns whether a message is a {@link FlowReport}, without decoding it. */
    public static boolean isFlowReport(ByteBuffer message) {
        return message.remaining() > 1 && message.get(message.position() + 1) == FLOWS;
    }

    /** Returns whether a message is {@link SmallNatTables}, without decoding it. */
    public static boolean isSmallNatTables(ByteBuffer message) {
        return message.remaining() > 1 && message.get(message.position() + 1) == SMALL_NAT_TABLES;
    }

    /** Decodes a message, or returns nothing if it is malformed. Drops keys that nodes must not share. */
    public static Optional<Message> decode(ByteBuffer message) {
        Decoder input = new Decoder(message);
        try {
            if (input.getByte() != VERSION) {
                return Optional.empty();
            }
            Message decoded = switch (input.getByte()) {
                case STATE ->
                    new State(
                            input.getInt(),
                            input.getLong(),
                            input.getLong(),
                            input.getLong(),
                            strings(input),
                            steps(input),
                            results(input));
                case CHANGE -> new Change(input.getInt(), changes(input));
                case HEALTH -> new Health(results(input));
                case STEPS -> new Steps(steps(input));
                case SETTLE -> new Settle(input.getInt());
                case CANDIDACY -> CandidacyFormat.read(input);
                case LINKS -> CandidacyFormat.readReport(input);
                case FLOWS -> FlowReport.read(input);
                case CLAIMED -> new Claimed(text(input));
                case SMALL_NAT_TABLES -> new SmallNatTables();
                case FILE -> fileReport(input);
                case ADOPTION -> adoption(input);
                default -> throw new IllegalArgumentException("unknown message kind");
            };
            return input.hasRemaining() ? Optional.empty() : Optional.of(decoded);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static FileReport fileReport(Decoder input) {
        Overlay overlay = Overlay.read(input);
        return new FileReport(
                overlay, input.getBoolean(), MapKeys.changed(overlay.base(), changes(input)), input.getBoolean());
    }

    private static Adoption adoption(Decoder input) {
        int view = input.getInt();
        long version = input.getLong();
        return new Adoption(new Change(view, changes(input)), version, strings(input));
    }

    static String text(Decoder input) {
        int length = input.getInt();
        if (length > MAX_TEXT_BYTES) {
            throw new IllegalArgumentException("invalid string length of " + length + " bytes");
        }
        return new String(input.getRaw(length), StandardCharsets.UTF_8);
    }

    static SortedMap<String, String> strings(Decoder input) {
        SortedMap<String, String> strings = new TreeMap<>();
        for (int left = input.getInt(); left > 0; left--) {
            String key = PreviousRelease.swapFallbackName(text(input));
            String value = text(input);
            if (MapKeys.isShareable(key, value)) {
                strings.put(key, value);
            }
        }
        return strings;
    }

    /** Reads slow start steps, by {@code POOL/BACKEND}. */
    private static SortedMap<String, Integer> steps(Decoder input) {
        SortedMap<String, Integer> steps = new TreeMap<>();
        for (int left = input.getInt(); left > 0; left--) {
            String backend = text(input);
            int step = input.getInt();
            if (backend.indexOf('/') < 0 || step < 1 || step > StateAgreement.STEPS) {
                throw new IllegalArgumentException("step " + step + " of " + backend);
            }
            steps.put(backend, step);
        }
        return steps;
    }

    static SortedMap<String, Optional<String>> changes(Decoder input) {
        SortedMap<String, Optional<String>> changes = new TreeMap<>();
        for (int left = input.getInt(); left > 0; left--) {
            String key = PreviousRelease.swapFallbackName(text(input));
            Optional<String> value = input.getBoolean() ? Optional.of(text(input)) : Optional.empty();
            if (MapKeys.isShareable(key, value.orElse(""))) {
                changes.put(key, value);
            }
        }
        return changes;
    }

    private static HealthResults results(Decoder input) {
        Set<String> dead = new TreeSet<>();
        for (int left = input.getInt(); left > 0; left--) {
            dead.add(text(input));
        }
        return new HealthResults(dead, input.getBoolean());
    }
}
