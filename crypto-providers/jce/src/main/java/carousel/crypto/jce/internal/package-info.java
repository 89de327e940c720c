/** The crypto models openssl and gcrypt, implemented with the JDK's providers (knet-wire 2.6). */
@NullMarked
package carousel.crypto.jce.internal;

import org.jspecify.annotations.NullMarked;
