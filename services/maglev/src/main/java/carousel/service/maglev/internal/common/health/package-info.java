/** Runs health checks, at a backend's own address or along the path that clients' packets take. */
@NullMarked
package carousel.service.maglev.internal.common.health;

import org.jspecify.annotations.NullMarked;
