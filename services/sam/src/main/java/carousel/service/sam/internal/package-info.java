/** The supervisor of applications (sam_overview(3)). The rules are in docs/protocol/supervision.md. */
@NullMarked
package carousel.service.sam.internal;

import org.jspecify.annotations.NullMarked;
