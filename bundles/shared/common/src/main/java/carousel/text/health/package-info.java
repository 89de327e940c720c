/** Formats the cluster's list of problems in the same way for every command. */
@NullMarked
package carousel.text.health;

import org.jspecify.annotations.NullMarked;
