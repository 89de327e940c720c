/** Changes the settings of components. It is a package of its own, because only its users import Config Admin. */
@NullMarked
package carousel.replacement.settings;

import org.jspecify.annotations.NullMarked;
