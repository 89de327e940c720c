/** Commands that show the node's ring, links, providers and services, once or continuously. */
@NullMarked
package carousel.shell.internal.view;

import org.jspecify.annotations.NullMarked;
