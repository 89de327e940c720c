/**
 * Test support for applications that use Carousel. {@link carousel.itest.support.TestCluster} runs real nodes in the
 * test's JVM and can partition, heal, kill and query them. {@link carousel.itest.support.CarouselOptions} runs a node
 * in Pax Exam's container.
 *
 * <p>In each node, a wrapper around the real transport drops blocked packets when they are sent and when they arrive.
 * The node's other bundles see only the wrapper, even if the transport is replaced at run time. Everything else is
 * production code: sockets, encryption, heartbeats and the token. An external node has no wrapper, so its peers drop
 * the packets to and from it. Traffic between two external nodes cannot be blocked, and neither can addresses that the
 * cluster did not assign.
 *
 * <p>The API packages come from the test's class path, and all other bundles from the distribution. Nodes use the
 * addresses 127.BLOCK.LINK.NODE and UDP port 5405. Each cluster takes an unused BLOCK from 64 to 253.
 *
 * <p>Closing a cluster ends its threads. Two idle threads linger: JNA's cleaner for 30 seconds, and the JDK's process
 * reaper for a minute.
 */
@Export
@NullMarked
@Version("1.3.0")
package carousel.itest.support;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
