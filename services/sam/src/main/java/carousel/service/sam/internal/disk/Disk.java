package carousel.service.sam.internal.disk;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The block device of a mount that only one host may have at a time.
 *
 * @param unit the mount unit
 * @param isActivated whether a service starts before the mount, so that the device may exist only on the owner
 */
public record Disk(String unit, String device, boolean isActivated) {
    private static final Pattern TAG = Pattern.compile("((?:PART)?(?:UUID|LABEL))=\"?(.*?)\"?");

    /** Returns the disk of a mount with this {@code What=}, or empty if that is no block device. */
    public static Optional<Disk> of(String unit, String what, boolean isActivated) {
        Matcher tag = TAG.matcher(what);
        String device = tag.matches()
                ? "/dev/disk/by-" + tag.group(1).toLowerCase(Locale.ROOT) + "/"
                        + tag.group(2).replace(" ", "\\x20")
                : what;
        return device.startsWith("/dev/") && !device.startsWith("/dev/shm/")
                ? Optional.of(new Disk(unit, device, isActivated))
                : Optional.empty();
    }

    /** Returns whether this is DRBD's device, whose secondary cannot be opened. */
    public boolean isDrbd() {
        return device.startsWith("/dev/drbd");
    }

    @Override
    public String toString() {
        return device + " (" + unit + ")";
    }
}
