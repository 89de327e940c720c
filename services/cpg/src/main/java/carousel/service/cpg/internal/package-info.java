/**
 * Closed process groups: sessions, groups, and the executive messages of service 2.
 *
 * <p>The rules for internal groups are in services/cpg/spec/trust.md.
 */
@NullMarked
package carousel.service.cpg.internal;

import org.jspecify.annotations.NullMarked;
