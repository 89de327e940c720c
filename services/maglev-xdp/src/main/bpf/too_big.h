/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Turns an oversized packet into the ICMP error that asks the client for smaller ones. */
#ifndef TOO_BIG_H
#define TOO_BIG_H

#include "send.h"

/* The outer IP and ICMP headers, and the quoted IP header with the first 8 bytes after it, in 32-bit words. */
#define ICMP_WORDS 2
#define V4_WORDS 5
#define V6_WORDS 10
#define QUOTED_WORDS(header) ((header) + 2)

/* Returns the checksum of `count` words, to which `sum` is added. */
static __always_inline __u32 checksum_of(const __u32 *word, const __u32 count, __u64 sum)
{
#pragma unroll
	for (__u32 i = 0; i < count; i++)
		sum += word[i];
	return ~header_sum(sum, sum >> 32, 0, 0, 0) & 0xffff;
}

static __always_inline int reply_too_big(struct xdp_md *ctx, __u32 mtu, const __u32 family)
{
	const __u32 header = family == FAMILY_V4 ? V4_WORDS : V6_WORDS, message = ICMP_WORDS + QUOTED_WORDS(header);
	__u32 *ip, *icmp, *quote;
	__u16 *eth, *old_eth, macs[6];
	int length = ctx->data_end - ctx->data;

	if (bpf_xdp_adjust_tail(ctx, ETH_HLEN + 4 * QUOTED_WORDS(header) - length) ||
	    bpf_xdp_adjust_head(ctx, -4 * (int)(header + ICMP_WORDS)))
		return XDP_DROP;
	eth = (void *)(long)ctx->data;
	ip = (void *)eth + ETH_HLEN;
	icmp = ip + header;
	quote = icmp + ICMP_WORDS;
	if ((void *)(icmp + message) > (void *)(long)ctx->data_end)
		return XDP_DROP;
	old_eth = (void *)quote - ETH_HLEN;
	__builtin_memcpy(macs, old_eth + 3, ETH_ALEN);
	__builtin_memcpy(macs + 3, old_eth, ETH_ALEN);
	__builtin_memcpy(eth, macs, sizeof(macs));
	icmp[1] = bpf_htonl(mtu);
	if (family == FAMILY_V4) {
		*ether_type(eth) = bpf_htons(ETH_P_IP);
		ip[0] = bpf_htonl(0x45000000 | 4 * (header + message));
		ip[1] = bpf_htonl(0x4000);
		ip[2] = HOP_LIMIT | IPPROTO_ICMP << 8;
		ip[3] = quote[4];
		ip[4] = quote[3];
		ip[2] |= checksum_of(ip, header, 0) << 16;
		icmp[0] = bpf_htons(0x0304); /* destination unreachable, fragmentation needed */
		icmp[0] |= checksum_of(icmp, message, 0) << 16;
	} else {
		*ether_type(eth) = bpf_htons(ETH_P_IPV6);
		ip[0] = bpf_htonl(6u << 28);
		ip[1] = bpf_htons(4 * message) | IPPROTO_ICMPV6 << 16 | HOP_LIMIT << 24;
		__builtin_memcpy(ip + 2, quote + 6, 16);
		__builtin_memcpy(ip + 6, quote + 2, 16);
		icmp[0] = bpf_htons(0x0200); /* packet too big */
		/* The checksum also covers the two addresses before the message, the length and the protocol. */
		icmp[0] |= checksum_of(ip + 2, 8 + message, bpf_htons(4 * message + IPPROTO_ICMPV6)) << 16;
	}
	return XDP_TX;
}

/* Leaves an oversized packet to the next data plane, or replies to it if the node has stopped. `mtu` is for the client. */
static __noinline int end_too_big(struct xdp_md *ctx, __u32 mtu, bool dont_fragment, __u32 family, bool dry)
{
	end_with(UP_TOO_LONG, XDP_PASS, dry);
	if (dry || !dont_fragment || !is_unattended())
		return XDP_PASS;
	return family == FAMILY_V4 ? reply_too_big(ctx, mtu, FAMILY_V4) : reply_too_big(ctx, mtu, FAMILY_V6);
}

#endif
