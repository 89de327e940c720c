/** Parses and validates the {@code maglev.*} keys. */
@NullMarked
package carousel.service.maglev.internal.common.config;

import org.jspecify.annotations.NullMarked;
