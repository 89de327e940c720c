/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The maps and records that this program shares with Java. The classes EpochImage, BackendRows, CounterRows and
 * ConnectionTable use the same offsets. Pinned maps outlive the process, so raise Pins.LAYOUT when you change the size of
 * one, or the meaning of a field that is in use.
 */
#ifndef LAYOUT_H
#define LAYOUT_H

#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>

/* Hides from the compiler what it knows about a value, so that it keeps a following check that older verifiers need. */
#define OPAQUE(value) asm volatile("" : "+r"(value))

#define SERVICE_ROWS 16384
#define COUNTER_ROWS 4096
#define BACKEND_ROWS 16384
#define NO_BACKEND 0xffff

#define FAMILY_V4 4
#define FAMILY_V6 6

/* ------------------------------------------------------------ an epoch */

#define INTERFACES 10

struct settings {
	__u64 hash_key[2];     /* the SipHash key, as two little-endian words */
	__u32 spread[10];      /* the secrets of the fast hash */
	__u32 new_flow_limit;  /* the most new flows that one CPU remembers per second */
	__u32 bucket_mask;     /* the number of buckets in the connection table, minus one */
	__u32 settled;         /* from this second on, every entry in state SYN was made with the current lookup tables */
	__u16 gue_port;        /* in network byte order */
	__u16 unused;
	__u32 interfaces[INTERFACES]; /* allowed egress interfaces besides the ingress one; unused entries are 0 */
	__u32 tracer[4];       /* packets from this client go to the next data plane, which traces them; IPv4 uses the first word */
};

#define SERVICE_MARK 1             /* not a service: marks a virtual address whose services have specific ports or protocols */
#define SERVICE_NO_CONNECTIONS 2
#define SERVICE_OTHER_KEY 4        /* the source address and the fields that the KEY_ flags add select the slot */
#define KEY_SOURCE_PORT 8          /* adds the source port; acts like KEY_DESTINATION for protocols without ports */
#define KEY_DESTINATION 16         /* adds the destination address and the protocol */
#define SERVICE_LAST_RESORT 32     /* has a fallback pool, so the next data plane takes new flows while no backend is up */
#define SERVICE_DIRECT 64          /* has directly routed backends, so other balancers may send it marked packets */
#define SERVICE_FOREIGN 128        /* uses NAT, which another data plane provides */

/* Port, protocol and family have the layout of `to` in `struct packet`, so that they are compared as one word. */
struct service {
	__u32 address[4];      /* IPv4 uses the first word */
	__u16 port;            /* in network byte order; 0 matches any port */
	__u8 protocol;         /* 0 matches any protocol */
	__u8 family;           /* 0 marks an empty row */
	__u32 flags;
	__u32 counters;        /* row in service_counters */
	__u32 pool;            /* a known flow keeps its backend only if that is in this pool */
	__u32 first_slot;
	__u32 slots;           /* 0 if the pool has no backend */
	__u32 affinity;        /* how long a client keeps its backend, in units of 2^30 ns; 0 for no affinity */
	__u32 affinity_mask;   /* the number of buckets in the affinity table, minus one */
	__u32 prefix_mask[4];  /* the bits of the source address that identify a client */
};

#define MAC_ROWS 256

/* One version of the settings and services. Java replaces it atomically. */
struct epoch {
	struct settings settings;
	struct service services[SERVICE_ROWS];
	__u64 macs[MAC_ROWS];  /* by the low bits of the interface index: its MAC address in bytes 2 to 7, or 0 for any */
};

struct epoch_map {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(struct epoch));
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY_OF_MAPS);
	__uint(max_entries, 1);
	__type(key, __u32);
	__array(values, struct epoch_map);
} epochs SEC(".maps");

/* The lookup tables of all pools. A slot holds a row of `backends`. A new table gets new slots, so the old epoch stays intact. */
#define SLOTS_IN_ROW 4

struct slot_row {
	__u16 backend[SLOTS_IN_ROW];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1); /* set by the Java loader */
	__uint(map_flags, BPF_F_MMAPABLE);
	__type(key, __u32);
	__type(value, struct slot_row);
} slots SEC(".maps");

/* ------------------------------------------------------------ backends */

enum { BACKEND_FREE, BACKEND_UP, BACKEND_DRAINING, BACKEND_DOWN };
enum { ENCAPSULATION_GRE, ENCAPSULATION_IPIP, ENCAPSULATION_GUE, ENCAPSULATION_GUE_HEADER, ENCAPSULATION_DIRECT };

/* One backend of one pool. While connections may refer to the row, it describes the same backend. */
struct backend {
	__u8 state;
	__u8 encapsulation;
	__u8 family;           /* of the outer header */
	__u8 overhead;         /* the length of the tunnel headers in bytes; 0 for direct routing */
	__u32 pool;
	__u32 source[4];       /* the outer addresses; IPv4 uses the first word */
	__u32 destination[4];
	__u64 owner;           /* used by Java to identify the backend in this row */
	__u32 mtu;             /* the longest packet to the backend: the lower of maglev.mtu and the path MTU */
	__u16 path_mtu;        /* used by Java: the MTU that a router has reported, or 0 */
	__u8 is_local;         /* the backend runs on this host */
	__u8 unused;
	__u64 path_mtu_expiry; /* used by Java, in nanoseconds */
};

struct backends {
	struct backend row[BACKEND_ROWS];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__uint(map_flags, BPF_F_MMAPABLE);
	__type(key, __u32);
	__type(value, struct backends);
} backends SEC(".maps");

/* One CPU's counters and cached route for a backend. */
struct way {
	__u64 packets, bytes, new_flows;
	__u64 ask_again;       /* the kernel tick at which the cached route expires */
	__u32 interface;
	__u32 mtu;
	__u8 macs[12];         /* the destination MAC address, then the source */
	__u32 unused;
};

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, BACKEND_ROWS);
	__type(key, __u32);
	__type(value, struct way);
} ways SEC(".maps");

/* The last route that any CPU found for each backend; its counters are unused. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, BACKEND_ROWS);
	__type(key, __u32);
	__type(value, struct way);
} last_ways SEC(".maps");

/* The time in nanoseconds after which the node counts as stopped, or 0 for never. A running node keeps advancing it. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u64);
} attended_until SEC(".maps");

/* ------------------------------------------------------------ connections */

/*
 * An entry is one 64-bit word, so that CPUs share the table without locks: 39 bits of the connection hash, 9 for the time
 * of the last packet, 2 for the state and 14 for the backend's row. A bucket is one cache line.
 */
#define WAYS 8

struct bucket {
	__u64 way[WAYS];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1); /* set by the Java loader */
	__uint(map_flags, BPF_F_MMAPABLE);
	__type(key, __u32);
	__type(value, struct bucket);
} connections SEC(".maps");

/* An entry has 30 bits of the client's hash, 20 for the expiry time and 14 for the backend's row. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1); /* set by the Java loader */
	__uint(map_flags, BPF_F_MMAPABLE);
	__type(key, __u32);
	__type(value, struct bucket);
} affinities SEC(".maps");

struct processor {
	__u64 ticks;           /* the kernel tick at which `second` was read */
	__u32 second;          /* in units of 2^30 ns */
	__u32 new_flows;       /* the number of new flows in that second */
};

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct processor);
} processors SEC(".maps");

/* ------------------------------------------------------------ counters */

struct service_counters {
	__u64 packets, bytes, new_flows, selected, full, expired, not_remembered, no_backend;
};

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, COUNTER_ROWS);
	__type(key, __u32);
	__type(value, struct service_counters);
} service_counters SEC(".maps");

/* Used by Java to identify the service that owns each row of service_counters. */
struct counter_owners {
	__u64 row[COUNTER_ROWS];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__uint(map_flags, BPF_F_MMAPABLE);
	__type(key, __u32);
	__type(value, struct counter_owners);
} counter_owners SEC(".maps");

/* Why a packet was not sent. The Java enum Outcome must have the same order. */
enum outcome {
	DROP_BAD_VERSION, DROP_TRUNCATED, DROP_BAD_IHL, DROP_BAD_LENGTH, DROP_IP_CHECKSUM, DROP_L4_TRUNCATED, DROP_NO_VIP,
	DROP_NO_BACKEND, DROP_TX_ERROR,
	/* These packets are passed to the next data plane. */
	UP_SHORT, UP_FRAGMENT, UP_ICMP, UP_EXTENSION, UP_TOO_LONG, UP_NO_NEIGHBOUR, UP_NO_ROUTE,
	OUTCOMES
};

struct {
	__uint(type, BPF_MAP_TYPE_PERCPU_ARRAY);
	__uint(max_entries, OUTCOMES);
	__type(key, __u32);
	__type(value, __u64);
} outcomes SEC(".maps");

/* The result of the last run of the program `trace`. */
struct trace {
	__u64 flow_hash;
	__u32 outcome;         /* OUTCOMES if the packet would be sent */
	__u32 service;         /* the service's row in service_counters */
	__u32 backend;
	__u32 known;
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct trace);
} traces SEC(".maps");

_Static_assert(sizeof(struct settings) == 128, "settings");
_Static_assert(sizeof(struct service) == 64, "service");
_Static_assert(sizeof(struct backend) == 64, "backend");
_Static_assert(sizeof(struct way) == 56, "way");

#endif
