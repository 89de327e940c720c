/** Terminal output: tables and colours. */
@NullMarked
package carousel.shell.internal.text;

import org.jspecify.annotations.NullMarked;
