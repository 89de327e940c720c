package carousel.service.sam.internal.singleton;

/**
 * What the placement needs to know about an application on this node.
 *
 * @param isCrashLooping whether the last instances failed in a row, so that another node should try
 */
public record LocalState(Availability availability, boolean isCrashLooping) {
    static final LocalState ABSENT = new LocalState(Availability.UNAVAILABLE, false);
}
