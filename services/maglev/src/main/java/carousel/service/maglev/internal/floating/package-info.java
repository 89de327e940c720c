/**
 * Elects the owners of floating addresses, and serves those that this node owns. The rules are in
 * services/maglev/spec/floating-addresses.md.
 */
@NullMarked
package carousel.service.maglev.internal.floating;

import org.jspecify.annotations.NullMarked;
