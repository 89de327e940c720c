/** The cmap service (id 0): the configuration and statistics maps, and the exchange of configuration versions. */
@NullMarked
package carousel.service.cmap.internal;

import org.jspecify.annotations.NullMarked;
