/** Operating system services, implemented on libc through JNA. ("native" is not a valid Java package name.) */
@NullMarked
package carousel.os.internal;

import org.jspecify.annotations.NullMarked;
