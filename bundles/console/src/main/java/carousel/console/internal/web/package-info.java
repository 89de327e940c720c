/** The web server, its settings and its access control. */
@NullMarked
package carousel.console.internal.web;

import org.jspecify.annotations.NullMarked;
