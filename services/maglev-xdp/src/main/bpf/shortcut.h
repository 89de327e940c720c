/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Sends the most common packet: one of an established TCP or UDP flow whose backend is up and has a cached route. This needs
 * few variables, so they all fit into BPF's ten registers. Any other packet is left unchanged for `balance`,
 * which would treat the common packet in the same way.
 */
#ifndef SHORTCUT_H
#define SHORTCUT_H

#include "connections.h"
#include "direct.h"
#include "flows.h"
#include "send.h"

#define NO_SHORTCUT (-1)

/* Leaves the shortcut if a condition fails. The hint makes the compiler lay out the common case without jumps. */
#define require(condition) do { if (__builtin_expect(!(condition), 0)) return NO_SHORTCUT; } while (0)

static __always_inline int send_known(struct xdp_md *ctx, void *ip, void *end, const __u32 family, const __u32 protocol)
{
	const __u32 *addresses = ip + (family == FAMILY_V4 ? 12 : 8), *destination = addresses + (family == FAMILY_V4 ? 1 : 4);
	const __u32 state = protocol == IPPROTO_TCP ? STATE_OPEN : STATE_DATAGRAM;
	struct packet p;
	const struct epoch *epoch;
	const struct settings *s;
	const struct service *service;
	const struct backend *b;
	struct service_counters *n;
	struct processor *cpu;
	struct bucket *bucket;
	struct way *way;
	__u64 *connected, before, hash, flow = 0;
	__u32 row, now, length;

	require((family == FAMILY_V4 ? parse_v4(&p, ip, end, protocol) : parse_v6(&p, ip, end)) == GO_ON);
	epoch = current_epoch();
	require(epoch);
	s = &epoch->settings;
	hash = destination_hash(s, destination, p.to, family);
	service = &epoch->services[first_row(hash) & (SERVICE_ROWS - 1)];
	require(is_for(service, destination, p.to, family));
	require(!(service->flags & (SERVICE_NO_CONNECTIONS | SERVICE_OTHER_KEY)));
	require(!is_traced(s, addresses, family));
	require(is_for_this_host(ctx, epoch, ip - ETH_HLEN));

	hash = connection_hash(s, &p, addresses, family, hash);
	row = hash & s->bucket_mask;
	bucket = bpf_map_lookup_elem(&connections, &row);
	require(bucket);
	connected = find_connection(bucket, hash);
	require(connected);
	before = *connected;
	require(state_of(before) == state);
	row = before & (BACKEND_ROWS - 1);
	b = backend_in(row);
	require(b);
	require(b->pool == service->pool);
	require(b->state == BACKEND_UP);
	if (shows_flow(b))
		flow = flow_of(s, &p, addresses, family, hash);
	cpu = this_processor();
	require(cpu);
	now = cpu->second >> 2;
	if (__builtin_expect((before >> SEEN_SHIFT ^ now) & SEEN_MASK, 0)) {
		require(age(before, now) <= lifetime(before));
		*connected = connection(before, now, state, row);
	}

	way = bpf_map_lookup_elem(&ways, &row);
	require(way);
	length = p.length + b->overhead;
	require(way->ask_again > cpu->ticks);
	require(length <= way->mtu);
	require(length <= b->mtu);
	n = bpf_map_lookup_elem(&service_counters, &service->counters);
	require(n);
	if (!b->overhead) {
		require(!is_marked(&p));
		require(may_route(ip, b, family));
		count_sent(n, way, &p);
		return send_direct(ctx, ip, way, family, false);
	}
	count_sent(n, way, &p);
	return send(ctx, s, &p, b, way, length, n->packets, flow, family, false);
}

static __always_inline int shortcut_of(struct xdp_md *ctx, void *ip, void *end, const __u32 family)
{
	const __u8 *transport = ip + (family == FAMILY_V4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr));
	__u32 protocol;

	require((void *)transport <= end);
	protocol = family == FAMILY_V4 ? ((struct iphdr *)ip)->protocol : ((struct ipv6hdr *)ip)->nexthdr;
	if (protocol == IPPROTO_UDP)
		return send_known(ctx, ip, end, family, IPPROTO_UDP);
	require(protocol == IPPROTO_TCP);
	require((void *)transport + TCP_FLAGS_AT + 1 <= end);
	require(!(transport[TCP_FLAGS_AT] & (TCP_SYN | TCP_FIN | TCP_RST)));
	return send_known(ctx, ip, end, family, IPPROTO_TCP);
}

/* Returns the XDP action for a packet of an established flow, or NO_SHORTCUT. */
static __always_inline int shortcut(struct xdp_md *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;

	require(data + ETH_HLEN <= end);
	if (*ether_type(data) == bpf_htons(ETH_P_IP))
		return shortcut_of(ctx, data + ETH_HLEN, end, FAMILY_V4);
	require(*ether_type(data) == bpf_htons(ETH_P_IPV6));
	return shortcut_of(ctx, data + ETH_HLEN, end, FAMILY_V6);
}

#endif
