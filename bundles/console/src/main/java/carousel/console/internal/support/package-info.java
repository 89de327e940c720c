/** Access to the node's services and to other consoles, and error handling. */
@NullMarked
package carousel.console.internal.support;

import org.jspecify.annotations.NullMarked;
