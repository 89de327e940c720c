/**
 * The web console: a cluster overview page, actions on nodes, and incident archives. The rules are in
 * docs/protocol/console.md.
 */
@NullMarked
package carousel.console.internal;

import org.jspecify.annotations.NullMarked;
