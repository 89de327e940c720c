/**
 * The build tools of {@code ./carousel dist}: they write the SBOM and the Debian package, and explain resolution
 * failures.
 */
@NullMarked
package carousel.distributor;

import org.jspecify.annotations.NullMarked;
