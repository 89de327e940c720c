/** The crypto models nss, openssl and gcrypt, implemented with the system's libcrypto (knet-wire 2.6). */
@NullMarked
package carousel.crypto.libcrypto.internal;

import org.jspecify.annotations.NullMarked;
