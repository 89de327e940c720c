/** The deterministic state machine that holds all maps, counters and locks of one group, and its encodings. */
@NullMarked
package carousel.blocks.internal.objects;

import org.jspecify.annotations.NullMarked;
