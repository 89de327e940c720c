/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Direct routing: sends a packet to a backend's MAC address, or passes it to a backend on this host. */
#ifndef DIRECT_H
#define DIRECT_H

#include "send.h"

/* Backend.DIRECT_MARK: these bits of the traffic class show that a balancer has already chosen the backend. */
#define DIRECT_MARK 0x1c

static __always_inline bool is_marked(const struct packet *p)
{
	return (p->traffic_class & DIRECT_MARK) == DIRECT_MARK;
}

/* Returns whether the backend can take the packet as it is, and the packet's hop limit allows one more hop. */
static __always_inline bool may_route(const void *ip, const struct backend *b, __u32 family)
{
	return b->family == family && (family == FAMILY_V4 ? ((struct iphdr *)ip)->ttl : ((struct ipv6hdr *)ip)->hop_limit) > 1;
}

/* Marks the packet and lowers its hop limit by `hops`, which ends a loop even if the network removes the mark. */
static __always_inline void mark(void *ip, __u32 hops, __u32 family)
{
	__u32 *word = ip, first, third;

	if (family == FAMILY_V6) {
		word[0] |= bpf_htonl(DIRECT_MARK << 20);
		((struct ipv6hdr *)ip)->hop_limit -= hops;
		return;
	}
	first = word[0] | DIRECT_MARK << 8;
	third = (word[2] & 0xffff) - hops;
	word[0] = first;
	word[2] = third | (~header_sum(first, word[1], third, word[3], word[4]) & 0xffff) << 16;
}

static __always_inline int send_direct(struct xdp_md *ctx, void *ip, const struct way *way, __u32 family, bool dry)
{
	copy_words(ip - ETH_HLEN, way->macs, sizeof(way->macs));
	mark(ip, 1, family);
	return leave(ctx, way, dry);
}

/* The routing rules that the TUN plane maintains deliver a marked packet to the host's own sockets. */
static __always_inline int send_local(void *ip, __u32 family, bool dry)
{
	mark(ip, 0, family);
	return dry ? end_with(OUTCOMES, XDP_TX, dry) : XDP_PASS;
}

#endif
