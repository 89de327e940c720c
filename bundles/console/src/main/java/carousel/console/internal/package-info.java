/**
 * The web console: a cluster overview page, actions on nodes, and incident archives. The manual is
 * docs/features/console.md.
 *
 * <p>The consoles communicate through peer calls in the group {@code carousel.consoles}, which carries no messages
 * while no browser shows the console. Details are fetched only while a visible page shows them. A node that cannot
 * serve the page still appears in the consoles of the other nodes.
 *
 * <p>The target node of an action computes its preview, and both it and the serving node log the action. The serving
 * node runs the changes of maintenance modes, and the target node runs all other actions.
 */
@NullMarked
package carousel.console.internal;

import org.jspecify.annotations.NullMarked;
