package carousel.api.sam;

import java.util.Locale;

/**
 * How a disk of a singleton is protected from a former owner, as one node sees it.
 *
 * @param device the block device, as its mount unit names it
 * @param protection what the settings and the host provide
 * @param detail what the node has observed, such as "rejects this node's writes"; empty if there is nothing to add
 */
public record DiskStatus(String device, Protection protection, String detail) {
    /** Returns the protection with its detail, for people. */
    public String describe() {
        return protection.label() + (detail.isEmpty() ? "" : " (" + detail + ")");
    }

    /** The means that keeps a former owner from writing. */
    public enum Protection {
        /** Nothing stops an owner that cannot unmount the disk. */
        NONE,
        /** The successor waits until the watchdog has reset such an owner. */
        WATCHDOG,
        /** The successor takes a SCSI-3 persistent reservation, and the disk then rejects the former owner. */
        RESERVATION;

        /** Returns the name in lower case, as it appears in text and JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
