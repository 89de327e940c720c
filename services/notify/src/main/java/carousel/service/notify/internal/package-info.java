/** Notifies administrators and external programs of cluster events. The rules are in docs/protocol/notifications.md. */
@NullMarked
package carousel.service.notify.internal;

import org.jspecify.annotations.NullMarked;
