package carousel.api.internal.totem;

import java.nio.charset.StandardCharsets;

/**
 * The message groups of Totem's packing layer that a Carousel node receives (totem-wire 11). They are unrelated to
 * process groups.
 */
public enum MessageGroup {
    /** The messages of all cluster services, which Corosync calls executive messages. */
    EXECUTIVE("a"),
    /** The messages that coordinate the synchronisation of services after a ring change. */
    SYNC("sync"),
    /** The messages of the quorum provider {@code corosync_ykd}. */
    YKD("ykd");

    private final String wireName;

    MessageGroup(String wireName) {
        this.wireName = wireName;
    }

    /** Returns the name as it appears in the group header. */
    public byte[] wireName() {
        return wireName.getBytes(StandardCharsets.US_ASCII);
    }
}
