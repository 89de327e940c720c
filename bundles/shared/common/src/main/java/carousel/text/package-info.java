/** Text helpers that several bundles share: JSON, tables, colours, shell frames and the settings file reader. */
@NullMarked
package carousel.text;

import org.jspecify.annotations.NullMarked;
