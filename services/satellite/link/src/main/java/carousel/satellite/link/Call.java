package carousel.satellite.link;

import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import org.jspecify.annotations.Nullable;

/** A request from a satellite, which the parent serves from its own services. */
public sealed interface Call {
    /** Calls {@link carousel.api.cmap.Cmap#get}. */
    record Get(CmapMap map, String key) implements Call {}

    /** Calls {@link carousel.api.cmap.Cmap#set}, or {@link carousel.api.cmap.Cmap#delete} if the value is null. */
    record Put(CmapMap map, String key, @Nullable CmapValue value) implements Call {}

    /** Calls {@link carousel.api.cmap.Cmap#adjust}. */
    record Adjust(CmapMap map, String key, int step) implements Call {}

    /** Calls {@link carousel.api.cmap.Cmap#entries}. */
    record Entries(CmapMap map, String prefix) implements Call {}

    /**
     * Calls {@link carousel.api.cmap.Cmap#track} or {@link carousel.api.cmap.Cmap#trackAll}.
     *
     * @param track the id that the satellite assigns to the track
     * @param kinds a bit mask of the event kinds to report
     */
    record Track(int track, CmapMap map, String key, boolean isPrefix, int kinds) implements Call {}

    /** Closes the cmap subscription with this id. */
    record Untrack(int track) implements Call {}

    /** Calls {@link carousel.api.quorum.Votequorum#info}. */
    record Votes(int nodeId) implements Call {}

    /** Calls {@link carousel.api.quorum.Votequorum#nodes}. */
    record Nodes() implements Call {}

    /** Calls {@link carousel.api.cfg.Cfg#addresses}. */
    record Addresses(int nodeId) implements Call {}
}
