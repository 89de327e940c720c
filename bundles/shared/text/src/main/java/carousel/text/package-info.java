/** JSON output and the reader of settings files, which several bundles share. */
@NullMarked
package carousel.text;

import org.jspecify.annotations.NullMarked;
