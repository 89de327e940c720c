/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* SipHash-2-4, with which all data planes choose the same slot, and the fast hash of the Java class ConnectionHash. */
#ifndef HASH_H
#define HASH_H

#include <linux/types.h>

#define ROTATE(x, bits) ((x) << (bits) | (x) >> (64 - (bits)))

struct sip {
	__u64 a, b, c, d;
};

static __always_inline void sip_round(struct sip *v)
{
	v->a += v->b;
	v->c += v->d;
	v->b = ROTATE(v->b, 13) ^ v->a;
	v->d = ROTATE(v->d, 16) ^ v->c;
	v->a = ROTATE(v->a, 32) + v->d;
	v->c += v->b;
	v->d = ROTATE(v->d, 21) ^ v->a;
	v->b = ROTATE(v->b, 17) ^ v->c;
	v->c = ROTATE(v->c, 32);
}

static __always_inline struct sip sip_start(const __u64 key[2])
{
	return (struct sip) {
		.a = key[0] ^ 0x736f6d6570736575ULL,
		.b = key[1] ^ 0x646f72616e646f6dULL,
		.c = key[0] ^ 0x6c7967656e657261ULL,
		.d = key[1] ^ 0x7465646279746573ULL,
	};
}

static __always_inline void sip_word(struct sip *v, __u64 word)
{
	v->d ^= word;
	sip_round(v);
	sip_round(v);
	v->a ^= word;
}

/* Finishes the hash. The highest byte of `last` is the input length. */
static __always_inline __u64 sip_end(struct sip *v, __u64 last)
{
	sip_word(v, last);
	v->c ^= 0xff;
	sip_round(v);
	sip_round(v);
	sip_round(v);
	sip_round(v);
	return v->a ^ v->b ^ v->c ^ v->d;
}

/*
 * The fast hash is NH from UMAC: a sum of products of words, each with a secret added. An attacker who does not know the
 * secrets cannot construct colliding flows. It takes a third of SipHash's time for IPv4, and a fifth for IPv6.
 */
static __always_inline __u64 product(__u32 one, __u32 other, const __u32 *secrets)
{
	return (__u64)(__u32)(one + secrets[0]) * (__u32)(other + secrets[1]);
}

/* Mixes a sum of products, so that every bit of it affects all bits of the result. */
static __always_inline __u64 spread(__u64 sum)
{
	sum = (sum ^ sum >> 32) * 0x9e3779b97f4a7c15ULL;
	return sum ^ sum >> 32;
}

#endif
