/** The same clients on Carousel, jgroups-raft and etcd, for {@code ./carousel bench coordination} and {@code recovery}. */
@NullMarked
package carousel.benchmarks.coordination;

import org.jspecify.annotations.NullMarked;
