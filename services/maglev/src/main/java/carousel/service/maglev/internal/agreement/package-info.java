/**
 * The messages of the balancer group, and the state that its members agree on. The rules are in
 * docs/protocol/agreement.md.
 */
@NullMarked
package carousel.service.maglev.internal.agreement;

import org.jspecify.annotations.NullMarked;
