/** The internal interface between an embedded node and its coordinator. */
@NullMarked
package carousel.blocks.internal.host;

import org.jspecify.annotations.NullMarked;
