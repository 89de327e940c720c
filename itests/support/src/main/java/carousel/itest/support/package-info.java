/**
 * Test support for applications that use Carousel. {@link carousel.itest.support.TestCluster} runs real nodes in the
 * test's JVM and can partition, heal, kill and query them. {@link carousel.itest.support.CarouselOptions} runs a node
 * in Pax Exam's container.
 */
@Export
@NullMarked
@Version("1.2.0")
package carousel.itest.support;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
