/**
 * The messages of the balancer group, and the state that its members agree on. The rules are in
 * services/spec/agreement.md.
 */
@NullMarked
package carousel.service.maglev.internal.common.agreement;

import org.jspecify.annotations.NullMarked;
