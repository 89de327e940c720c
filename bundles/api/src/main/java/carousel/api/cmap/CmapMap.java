package carousel.api.cmap;

/** Selects one of a node's two maps (cmap_initialize_map(3)). */
public enum CmapMap {
    /** Configuration and runtime state. Applications can also write to this map. */
    ICMAP(0),
    /** Statistics. The counters are read from their sources on each request. */
    STATS(1);

    private final int number;

    CmapMap(int number) {
        this.number = number;
    }

    /** Returns the number of this map in Corosync's {@code cmap.h}. */
    public int number() {
        return number;
    }
}
