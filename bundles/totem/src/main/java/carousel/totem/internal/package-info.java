/**
 * Implements the Totem single-ring protocol and message packing. Rule ids such as T-9 refer to
 * bundles/totem/spec/totem-protocol.md.
 */
@NullMarked
package carousel.totem.internal;

import org.jspecify.annotations.NullMarked;
