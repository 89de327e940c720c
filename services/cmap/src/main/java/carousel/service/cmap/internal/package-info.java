/** Service 0: the configuration map, the statistics map, and the exchange of configuration versions between nodes. */
@NullMarked
package carousel.service.cmap.internal;

import org.jspecify.annotations.NullMarked;
