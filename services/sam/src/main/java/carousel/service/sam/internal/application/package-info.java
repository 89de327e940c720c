/** The lifecycle of one supervised application: its instances, restarts, guard and published state. */
@NullMarked
package carousel.service.sam.internal.application;

import org.jspecify.annotations.NullMarked;
