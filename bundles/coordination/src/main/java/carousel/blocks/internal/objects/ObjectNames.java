package carousel.blocks.internal.objects;

/** The prefixes that keep the names of different kinds of objects apart. They are part of the stored state. */
public final class ObjectNames {
    public static final String LOCK_PREFIX = "l";
    public static final String ELECTION_PREFIX = "e";
    public static final String MAP_PREFIX = "m";

    /** The table whose keys are the names of the counters. */
    public static final String COUNTER_TABLE = "c";

    private ObjectNames() {}

    /** Returns the name that the application has chosen. */
    public static String withoutPrefix(String name) {
        return name.substring(1);
    }
}
