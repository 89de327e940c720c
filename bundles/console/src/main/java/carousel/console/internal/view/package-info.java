/** Samples the nodes and builds the view that open pages display. */
@NullMarked
package carousel.console.internal.view;

import org.jspecify.annotations.NullMarked;
