/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Reads a packet as far as its ports, and sorts out what is broken or takes more thought. */
#ifndef PARSE_H
#define PARSE_H

#include <linux/if_ether.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <bpf/bpf_endian.h>
#include "services.h"

#define GO_ON OUTCOMES

#define TCP_FLAGS_AT 13
#define TCP_FIN 0x01
#define TCP_SYN 0x02
#define TCP_RST 0x04
#define TCP_ACK 0x10

struct packet {
	__u32 to;              /* destination port, protocol and family, as in `struct service` */
	__u32 source_port;     /* as on the wire */
	__u32 protocol;
	__u32 length;          /* of the client's packet, from its IP header on; with IPv6 it can pass 65535 */
	__u32 traffic_class;
	__u32 tcp_flags;       /* 0 for other protocols */
	bool dont_fragment;
	bool has_ports;
};

/* Not by `struct ethhdr`, which is packed, and so read byte by byte. */
static __always_inline __be16 *ether_type(void *frame)
{
	return frame + 2 * ETH_ALEN;
}

/* Whether it is the first packet of a TCP connection. */
static __always_inline bool is_syn(const struct packet *p)
{
	return (p->tcp_flags & (TCP_SYN | TCP_ACK)) == TCP_SYN;
}

/* Sorts out what has no ports where they are looked for. */
static __always_inline enum outcome other_protocol(__u32 protocol)
{
	switch (protocol) {
	case IPPROTO_ICMP:
	case IPPROTO_ICMPV6:
		return UP_ICMP;
	case IPPROTO_HOPOPTS:
	case IPPROTO_ROUTING:
	case IPPROTO_DSTOPTS:
	case IPPROTO_AH:
	case IPPROTO_MH:
		return UP_EXTENSION;
	case IPPROTO_FRAGMENT:
		return UP_FRAGMENT;
	default:
		return GO_ON;
	}
}

/* What follows the IP packet in a frame is padding, so `length` ends the transport header, too. */
static __always_inline enum outcome parse_transport(struct packet *p, void *l4, void *end, __u32 protocol, __u32 length, __u32 family)
{
	p->protocol = protocol;
	p->to = protocol << 16 | family << 24;
	p->tcp_flags = 0;
	p->source_port = 0;
	p->has_ports = protocol == IPPROTO_TCP || protocol == IPPROTO_UDP || protocol == IPPROTO_SCTP || protocol == IPPROTO_UDPLITE ||
		       protocol == IPPROTO_DCCP;
	if (!p->has_ports)
		return other_protocol(protocol);
	if (protocol == IPPROTO_TCP) {
		if (length < 14 || l4 + 14 > end)
			return DROP_L4_TRUNCATED;
		p->tcp_flags = *(__u8 *)(l4 + TCP_FLAGS_AT);
	} else if (length < 4 || l4 + 4 > end) {
		return DROP_L4_TRUNCATED;
	}
	p->source_port = *(__u16 *)l4;
	p->to |= *(__u16 *)(l4 + 2);
	return GO_ON;
}

/* The ones' complement sum of a header of 20 bytes, given as words. */
static __always_inline __u32 header_sum(__u32 a, __u32 b, __u32 c, __u32 d, __u32 e)
{
	__u64 sum = (__u64)a + b + c + d + e;
	__u32 folded = (sum & 0xffff) + (sum >> 16);

	/* Added to itself with its halves exchanged, a word has their sum, carry included, in the upper one. */
	return (folded + (folded << 16 | folded >> 16)) >> 16;
}

static __always_inline enum outcome parse_v4(struct packet *p, void *data, void *end)
{
	const struct iphdr *ip = data;
	const __u32 *word = data;

	if ((void *)(ip + 1) > end)
		return UP_SHORT;
	p->length = bpf_ntohs(ip->tot_len);
	p->traffic_class = ip->tos;
	p->dont_fragment = (ip->frag_off & bpf_htons(0x4000)) != 0;
	if (ip->version != 4)
		return DROP_BAD_VERSION;
	if (ip->ihl != 5)
		return ip->ihl < 5 ? DROP_BAD_IHL : UP_EXTENSION;
	if (p->length < sizeof(*ip))
		return DROP_BAD_LENGTH;
	if (data + p->length > end)
		return DROP_TRUNCATED;
	if (header_sum(word[0], word[1], word[2], word[3], word[4]) != 0xffff)
		return DROP_IP_CHECKSUM;
	if (ip->frag_off & bpf_htons(0x3fff))
		return UP_FRAGMENT;
	return parse_transport(p, data + sizeof(*ip), end, ip->protocol, p->length - sizeof(*ip), FAMILY_V4);
}

static __always_inline enum outcome parse_v6(struct packet *p, void *data, void *end)
{
	const struct ipv6hdr *ip = data;

	if ((void *)(ip + 1) > end)
		return UP_SHORT;
	p->length = bpf_ntohs(ip->payload_len) + sizeof(*ip);
	p->traffic_class = bpf_ntohs(*(__be16 *)data) >> 4 & 0xff;
	p->dont_fragment = true;
	if (ip->version != 6)
		return DROP_BAD_VERSION;
	if (data + p->length > end)
		return DROP_TRUNCATED;
	return parse_transport(p, data + sizeof(*ip), end, ip->nexthdr, p->length - sizeof(*ip), FAMILY_V6);
}

/* Ends an unusual packet for an address of ours. All others are no business of ours. */
static __noinline int end_unusual(struct xdp_md *ctx, enum outcome outcome, bool dry)
{
	void *ip = (void *)(long)ctx->data + sizeof(struct ethhdr), *end = (void *)(long)ctx->data_end;
	const struct epoch *epoch = current_epoch();
	__u32 address[4] = {}, family = FAMILY_V4;

	if (!epoch || ip + sizeof(struct iphdr) > end)
		return XDP_PASS;
	if (*(__be16 *)(ip - 2) == bpf_htons(ETH_P_IP)) {
		address[0] = ((struct iphdr *)ip)->daddr;
	} else {
		if (ip + sizeof(struct ipv6hdr) > end)
			return XDP_PASS;
		__builtin_memcpy(address, &((struct ipv6hdr *)ip)->daddr, sizeof(address));
		family = FAMILY_V6;
	}
	if (!find_service(epoch, address, family << 24))
		return XDP_PASS;
	return end_with(outcome, outcome < UP_SHORT ? XDP_DROP : XDP_PASS, dry);
}

#endif
