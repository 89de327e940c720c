/** Notifies administrators and external programs of cluster events. */
@NullMarked
package carousel.service.notify.internal;

import org.jspecify.annotations.NullMarked;
