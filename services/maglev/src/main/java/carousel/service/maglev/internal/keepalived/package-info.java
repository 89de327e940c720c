/** Translates keepalived's configuration into the section {@code maglev} of {@code corosync.conf}. */
@NullMarked
package carousel.service.maglev.internal.keepalived;

import org.jspecify.annotations.NullMarked;
