package carousel.service.satellite.internal.roster;

/** A parent's known ability to connect to a satellite. */
public enum Reach {
    /** The parent has an authenticated connection, or has just closed one on purpose. */
    CONFIRMED,
    /** The parent has no recent result, or runs a release that reports none. */
    UNTESTED,
    /** The parent has no recent result, but fails with most of the satellites that it has tried. It is never sent. */
    DOUBTFUL,
    /** The last attempt failed for another reason than authentication. */
    UNREACHABLE,
    /** In the last attempt, one end rejected the other's key or certificate. */
    AUTHENTICATION_FAILED;

    /** Returns whether the last attempt to connect to this satellite failed. */
    public boolean hasFailed() {
        return this == UNREACHABLE || this == AUTHENTICATION_FAILED;
    }

    /** Returns whether no result speaks against the parent. */
    public boolean isPromising() {
        return this == CONFIRMED || this == UNTESTED;
    }
}
