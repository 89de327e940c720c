@NullMarked
package carousel.knet.internal.compression;

import org.jspecify.annotations.NullMarked;
