/** The web console: a cluster overview page, actions on nodes, and incident archives. */
@NullMarked
package carousel.console.internal;

import org.jspecify.annotations.NullMarked;
