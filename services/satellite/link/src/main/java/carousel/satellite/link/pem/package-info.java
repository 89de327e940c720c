/** Reads and checks the certificates and private keys of parents and satellites. */
@NullMarked
package carousel.satellite.link.pem;

import org.jspecify.annotations.NullMarked;
