/** The data that a node provides only while a page shows it. */
@NullMarked
package carousel.console.internal.query;

import org.jspecify.annotations.NullMarked;
