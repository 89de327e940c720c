package carousel.service.sam.internal.disk;

import carousel.service.sam.internal.disk.DiskProbe.Reading;
import carousel.service.sam.internal.disk.DiskProbe.State;
import java.util.List;
import java.util.stream.Stream;

/** A response of {@code disk.sh}: an exit status, and the output that belongs to it. */
public record ProbeResponse(int status, String output) {
    private static final int READABLE = 0;
    private static final int UNKNOWN = 1;
    private static final int ABSENT = 2;
    private static final int IN_USE = 3;
    private static final int UNREADABLE = 4;
    private static final int SHUT_DOWN = 5;
    private static final int INACTIVE_VOLUME = 6;

    // A file system counts as full below both limits, because a database fails before the last block is used.
    private static final long FULL_PERCENT = 5;
    private static final long FULL_BYTES = 1L << 30;

    public static ProbeResponse parse(String line) {
        String[] words = (line + " ").split(" ", 2);
        return words[0].matches("\\d{1,3}")
                ? new ProbeResponse(Integer.parseInt(words[0]), words[1].strip())
                : new ProbeResponse(UNKNOWN, line);
    }

    /** Returns whether the script has read the device's first block. */
    public boolean isReadable() {
        return status == READABLE;
    }

    /** Returns whether LVM knows the device as an inactive volume. */
    public boolean isKnownVolume() {
        return status == INACTIVE_VOLUME && !output.isEmpty();
    }

    /** Returns the result. {@code mustBeVolume} is whether an absent device cannot be anything but a logical volume. */
    public Reading reading(boolean mustBeVolume) {
        Reading absent = new Reading(State.ABSENT, "the device does not exist");
        return switch (status) {
            case READABLE -> space();
            case ABSENT -> absent;
            case IN_USE -> new Reading(State.IN_USE, "");
            case UNREADABLE -> new Reading(State.UNREADABLE, output);
            case SHUT_DOWN -> new Reading(State.ABORTED, "");
            case INACTIVE_VOLUME -> isKnownVolume() || mustBeVolume ? disksOfVolume() : absent;
            default -> new Reading(State.UNKNOWN, output.isEmpty() ? "the probe has the status " + status : output);
        };
    }

    private Reading space() {
        if (output.matches("\\d{1,16}( \\d{1,16}){4}")) {
            long[] values =
                    Stream.of(output.split(" ")).mapToLong(Long::parseLong).toArray();
            if (values[0] * 100 < values[1] * FULL_PERCENT && values[0] * values[2] < FULL_BYTES) {
                return new Reading(State.FULL, "less than " + FULL_PERCENT + " % of its space is free");
            }
            if (values[3] * 100 < values[4]) {
                return new Reading(State.FULL, "less than 1 % of its inodes are free");
            }
        }
        return new Reading(State.READABLE, "");
    }

    /** Each disk has three words: its size, which is 0 if it is unreadable, the size that LVM expects, and its name. */
    private Reading disksOfVolume() {
        List<String> words = List.of(output.split(" "));
        if (words.size() % 3 != 0) {
            return new Reading(State.INCOMPLETE_VOLUME, "LVM does not find the volume on any disk");
        }
        for (int i = 0; i < words.size(); i += 3) {
            if (!words.get(i).matches("[1-9]\\d{0,17}") || !words.get(i + 1).matches("\\d{1,18}")) {
                return new Reading(State.INCOMPLETE_VOLUME, "one of the volume's disks is missing or unreadable");
            }
            if (Long.parseLong(words.get(i)) < Long.parseLong(words.get(i + 1))) {
                return new Reading(State.TOO_SMALL, words.get(i + 2) + " is smaller than its physical volume");
            }
        }
        return new Reading(State.READABLE, "");
    }
}
