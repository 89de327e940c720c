package carousel.cluster.internal.store;

import carousel.text.Printable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When, where and by whom a revision was proposed.
 *
 * @param timeMillis the wall-clock time of the proposing node, or 0 if it is unknown
 * @param action the subcommand with its operands, such as {@code remove node3}
 */
public record Origin(long timeMillis, String node, String user, String action) implements ClusterCodec.Writer {
    /** The origin of a revision that was stored without one, by release 0.3.0. */
    public static final Origin UNKNOWN = new Origin(0, "", "", "");

    private static final int MAX_LENGTH = 256;

    /** The stored form has no field for the step, so it is part of the action. */
    private static final Pattern STEP = Pattern.compile("step ([0-9]+) of ([0-9]+): ");

    public static Origin now(String node, String user, String action) {
        return new Origin(
                System.currentTimeMillis(),
                Printable.masked(node, MAX_LENGTH),
                Printable.masked(user, MAX_LENGTH),
                Printable.masked(action, MAX_LENGTH));
    }

    /** Returns the origin of one of the revisions that a command makes. The first has the number 1. */
    public Origin asStep(int number, int count) {
        return count == 1
                ? this
                : new Origin(timeMillis, node, user, "step " + number + " of " + count + ": " + action);
    }

    /** Returns whether the same command made the previous revision. */
    public boolean hasEarlierStep() {
        Matcher step = STEP.matcher(action);
        return step.lookingAt() && !step.group(1).equals("1");
    }

    /** Returns whether the command needed a further revision. */
    public boolean hasLaterStep() {
        Matcher step = STEP.matcher(action);
        return step.lookingAt() && !step.group(1).equals(step.group(2));
    }

    public boolean isKnown() {
        return timeMillis != 0;
    }

    /** Returns the time in UTC, in the format of ISO 8601. */
    public String time() {
        return Instant.ofEpochMilli(timeMillis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    public String describe() {
        return isKnown() ? time() + ", " + user + " on " + node + ": " + action : "origin unknown";
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeLong(timeMillis);
        out.writeUTF(node);
        out.writeUTF(user);
        out.writeUTF(action);
    }

    static Origin read(DataInputStream in) throws IOException {
        return new Origin(in.readLong(), in.readUTF(), in.readUTF(), in.readUTF());
    }
}
