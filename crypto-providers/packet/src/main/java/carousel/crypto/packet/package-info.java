/** The format of encrypted and authenticated packets (knet-wire 2.6), independent of the crypto library. */
@NullMarked
package carousel.crypto.packet;

import org.jspecify.annotations.NullMarked;
