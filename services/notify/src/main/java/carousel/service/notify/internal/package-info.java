/** Notifies administrators and external programs of cluster events. The manual is docs/features/notifications.md. */
@NullMarked
package carousel.service.notify.internal;

import org.jspecify.annotations.NullMarked;
