/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Prepends the outer headers to a packet and sends it. */
#ifndef SEND_H
#define SEND_H

#include <linux/udp.h>
#include "parse.h"

#define AF_INET 2
#define AF_INET6 10
#define TICKS_BETWEEN_ROUTES 64
#define HOP_LIMIT 64

struct gue {
	__u8 control;
	__u8 protocol;
	__be16 flags;
};

/* Copies in words instead of single bytes. x86-64 and 64-bit Arm allow unaligned access. */
#define copy_words(to, from, bytes) __builtin_memcpy((__u64 *)(to), (const __u64 *)(from), bytes)

/*
 * Returns whether packets may leave through an interface. An interface that runs this program can send redirected packets.
 * Others, such as bridges and VLANs, drop them silently.
 */
static __always_inline bool is_way_out(const struct settings *s, __u32 interface, __u32 came_by)
{
	if (interface == came_by)
		return true;
	for (__u32 i = 0; i < INTERFACES; i++) {
		if (s->interfaces[i] == interface)
			return true;
	}
	return false;
}

static __always_inline void copy_route(struct way *to, const struct way *from)
{
	to->interface = from->interface;
	to->mtu = from->mtu;
	__builtin_memcpy(to->macs, from->macs, sizeof(to->macs));
}

/* Returns whether a lookup has replaced the backend's address by that of a gateway. */
static __always_inline bool has_gateway(const struct bpf_fib_lookup *fib, const struct backend *b)
{
	return (fib->ipv6_dst[0] ^ b->destination[0]) | (fib->ipv6_dst[1] ^ b->destination[1]) |
	       (fib->ipv6_dst[2] ^ b->destination[2]) | (fib->ipv6_dst[3] ^ b->destination[3]);
}

/* Looks up the route to the backend in `row` in the kernel's routing table, and caches it in `way`. */
static __noinline enum outcome ask_route(struct xdp_md *ctx, const struct settings *s, __u32 row, struct way *way, __u32 length)
{
	const struct backend *b = backend_in(row);
	struct way *last = bpf_map_lookup_elem(&last_ways, &row);

	if (!b || !last)
		return UP_NO_ROUTE;

	struct bpf_fib_lookup fib = {
		.family = b->family == FAMILY_V4 ? AF_INET : AF_INET6,
		.ifindex = ctx->ingress_ifindex,
		.tot_len = length,
	};

	__builtin_memcpy(fib.ipv6_src, b->source, sizeof(fib.ipv6_src)); /* IPv4 uses the first word */
	__builtin_memcpy(fib.ipv6_dst, b->destination, sizeof(fib.ipv6_dst));
	switch (bpf_fib_lookup(ctx, &fib, sizeof(fib), 0)) {
	case BPF_FIB_LKUP_RET_SUCCESS:
		break;
	case BPF_FIB_LKUP_RET_NO_NEIGH:
		/* The kernel resolves the address when the next plane sends the packet. Without that plane, use the last one. */
		if (!last->interface || !is_unattended())
			return UP_NO_NEIGHBOUR;
		copy_route(way, last);
		way->ask_again = bpf_jiffies64() + TICKS_BETWEEN_ROUTES;
		return GO_ON;
	case BPF_FIB_LKUP_RET_FRAG_NEEDED:
		way->mtu = fib.mtu_result < length ? fib.mtu_result : 0; /* Linux reports the MTU from 5.12 on */
		return UP_TOO_LONG;
	default:
		return UP_NO_ROUTE;
	}
	if (!is_way_out(s, fib.ifindex, ctx->ingress_ifindex) || (!b->overhead && has_gateway(&fib, b)))
		return UP_NO_ROUTE;
	way->interface = fib.ifindex;
	way->mtu = fib.mtu_result; /* before Linux 5.12 this is `length`, so a longer packet repeats the lookup */
	__builtin_memcpy(way->macs, fib.dmac, 6);
	__builtin_memcpy(way->macs + 6, fib.smac, 6);
	copy_route(last, way);
	way->ask_again = bpf_jiffies64() + TICKS_BETWEEN_ROUTES;
	return GO_ON;
}

/* Returns whether the backend's tunnel headers contain bits of the flow's hash. GRE and IPIP over IPv4 do not. */
static __always_inline bool shows_flow(const struct backend *b)
{
	return b->overhead > sizeof(struct iphdr) + sizeof(__be32);
}

static __always_inline __u32 outer_protocol(const struct backend *b, __u32 family)
{
	if (b->encapsulation == ENCAPSULATION_GRE)
		return IPPROTO_GRE;
	if (b->encapsulation == ENCAPSULATION_IPIP)
		return family == FAMILY_V4 ? IPPROTO_IPIP : IPPROTO_IPV6;
	return IPPROTO_UDP;
}

static __always_inline void write_v4(__u32 *word, const struct packet *p, const struct backend *b, __u32 length, __u32 id, __u32 family)
{
	__u32 first = 0x45 | p->traffic_class << 8 | (__u32)bpf_htons(length) << 16;
	__u32 second = p->dont_fragment ? bpf_htons(0x4000) << 16 : id & 0xffff;
	__u32 third = HOP_LIMIT | outer_protocol(b, family) << 8;
	__u32 source = b->source[0], destination = b->destination[0];

	word[0] = first;
	word[1] = second;
	word[2] = third | (~header_sum(first, second, third, source, destination) & 0xffff) << 16;
	word[3] = source;
	word[4] = destination;
}

static __always_inline void write_v6(__u32 *word, const struct packet *p, const struct backend *b, __u32 length, __u64 flow, __u32 family)
{
	word[0] = bpf_htonl(6u << 28 | p->traffic_class << 20 | (flow & 0xfffff));
	word[1] = bpf_htons(length - sizeof(struct ipv6hdr)) | outer_protocol(b, family) << 16 | HOP_LIMIT << 24;
	copy_words(word + 2, b->source, sizeof(b->source));
	copy_words(word + 6, b->destination, sizeof(b->destination));
}

/* Writes the GRE or UDP header after the outer IP header. `length` covers that header and the client's packet. */
static __always_inline bool write_tunnel(void *at, void *end, const struct settings *s, const struct backend *b, __u32 length, __u64 flow,
					 __u32 family)
{
	struct udphdr *udp = at;
	struct gue *gue = at + sizeof(*udp);

	if (b->encapsulation == ENCAPSULATION_IPIP)
		return true;
	if (b->encapsulation == ENCAPSULATION_GRE) {
		if (at + sizeof(__be32) > end)
			return false;
		*(__be32 *)at = bpf_htonl(family == FAMILY_V4 ? ETH_P_IP : ETH_P_IPV6);
		return true;
	}
	if ((void *)(gue + 1) > end)
		return false;
	udp->source = bpf_htons(0xc000 | (flow & 0x3fff));
	udp->dest = s->gue_port;
	udp->len = bpf_htons(length);
	udp->check = 0;
	if (b->encapsulation == ENCAPSULATION_GUE_HEADER)
		*gue = (struct gue) { .protocol = family == FAMILY_V4 ? IPPROTO_IPIP : IPPROTO_IPV6 };
	return true;
}

static __always_inline void count_sent(struct service_counters *n, struct way *way, const struct packet *p)
{
	way->packets++;
	way->bytes += p->length;
	n->packets++;
	n->bytes += p->length;
}

static __always_inline int leave(struct xdp_md *ctx, const struct way *way, bool dry)
{
	if (dry)
		return end_with(OUTCOMES, XDP_TX, dry);
	return way->interface == ctx->ingress_ifindex ? XDP_TX : bpf_redirect(way->interface, 0);
}

static __always_inline int send(struct xdp_md *ctx, const struct settings *s, const struct packet *p, const struct backend *b,
				const struct way *way, __u32 length, __u32 id, __u64 flow, __u32 family, bool dry)
{
	__u32 outer = b->family == FAMILY_V4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	void *eth, *ip, *end;

	if (bpf_xdp_adjust_head(ctx, -(int)b->overhead))
		return end_with(DROP_TX_ERROR, XDP_DROP, dry);
	eth = (void *)(long)ctx->data;
	end = (void *)(long)ctx->data_end;
	ip = eth + ETH_HLEN;
	if (ip + sizeof(struct ipv6hdr) > end) /* with IPv4, this includes 20 bytes of the inner packet */
		return end_with(DROP_TX_ERROR, XDP_DROP, dry);
	copy_words(eth, way->macs, sizeof(way->macs));
	if (b->family == FAMILY_V4) {
		*ether_type(eth) = bpf_htons(ETH_P_IP);
		write_v4(ip, p, b, length, id, family);
	} else {
		*ether_type(eth) = bpf_htons(ETH_P_IPV6);
		write_v6(ip, p, b, length, flow, family);
	}
	if (!write_tunnel(ip + outer, end, s, b, length - outer, flow, family))
		return end_with(DROP_TX_ERROR, XDP_DROP, dry);
	return leave(ctx, way, dry);
}

#endif
