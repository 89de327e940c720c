/** The load balancer's in-kernel data plane. It controls the XDP program in {@code src/main/bpf} through libbpf. */
@NullMarked
package carousel.service.maglev.xdp.internal;

import org.jspecify.annotations.NullMarked;
