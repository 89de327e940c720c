/** Validates and interprets the keys of a whole file: links, nodes, timers, crypto, quorum, and the local node. */
@NullMarked
package carousel.config.internal.check;

import org.jspecify.annotations.NullMarked;
