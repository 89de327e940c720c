/** The cfg service (id 1): reloads the configuration, and kills or shuts down nodes. */
@NullMarked
package carousel.service.cfg.internal;

import org.jspecify.annotations.NullMarked;
