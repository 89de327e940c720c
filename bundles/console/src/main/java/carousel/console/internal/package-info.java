/** The web console: the cluster on one page, acts on its nodes, and archives of incidents. */
@NullMarked
package carousel.console.internal;

import org.jspecify.annotations.NullMarked;
