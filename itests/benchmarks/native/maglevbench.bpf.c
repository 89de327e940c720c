/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Times the balancer's program: BPF_PROG_TEST_RUN hands the same buffer to each run, so `bench` stands in front of the program. It writes
 * a packet of the next flow, calls the program, and takes the outer headers off again.
 */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#define SPREADING 2654435761u /* odd, so that flows come in a scattered order and each once */

struct plan {
	__u64 next;          /* number of the next packet */
	__u64 unexpected;    /* runs that did not end with XDP_TX */
	__u32 flows;         /* a power of two */
	__u32 overhead;      /* bytes that the program puts in front */
	__u8 ethernet[14];   /* the header, which the outer one overwrites */
	__u16 check;         /* of the IPv4 header while the part of the source address that varies is 0 */
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct plan);
} plans SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_PROG_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u32);
} target SEC(".maps");

/* Control comes back from a tail call when it is made in a subprogram. */
static __noinline int call_target(struct xdp_md *ctx)
{
	int missing = -1;

	bpf_tail_call(ctx, &target, 0);
	asm volatile("" : "+r"(missing)); /* else the compiler takes it for the result in any case */
	return missing;
}

/* A header checksum after a word that was 0 became `added`. */
static __always_inline __u16 checksum(__u16 before, __u16 added)
{
	__u32 sum = (__u16)~before + (__u32)added;

	return ~(sum + (sum >> 16));
}

SEC("xdp")
int bench(struct xdp_md *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct plan *plan;
	__u32 zero = 0, flow;
	int result;

	plan = bpf_map_lookup_elem(&plans, &zero);
	if (!plan || data + 64 > end)
		return XDP_ABORTED;
	flow = (__u32)(plan->next++ * SPREADING) & (plan->flows - 1);
	__builtin_memcpy(data, plan->ethernet, sizeof(struct ethhdr));
	if (plan->ethernet[12] == 0x08) {
		*(__u8 *)(data + 15) = 0;  /* direct routing changes the type of service and the time to live */
		*(__u8 *)(data + 22) = 64;
		*(__u16 *)(data + 24) = checksum(plan->check, flow >> 16);
		*(__u16 *)(data + 28) = flow >> 16;
		*(__u16 *)(data + 34) = flow;
	} else {
		*(__u16 *)(data + 36) = flow >> 16;
		*(__u16 *)(data + 54) = flow;
	}
	result = call_target(ctx);
	if (result != XDP_TX) {
		plan->unexpected++;
		return result;
	}
	return bpf_xdp_adjust_head(ctx, plan->overhead & 63) ? XDP_ABORTED : result;
}

/* What `bench` itself takes. */
SEC("xdp")
int nothing(struct xdp_md *ctx)
{
	(void)ctx;
	return XDP_TX;
}

char licence[] SEC("license") = "Dual BSD/GPL";
