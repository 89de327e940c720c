/*
 * delayrelay FD...: forwards IPv4 packets between TUN devices, and delays each by the same time. It replaces netem,
 * which not all kernels have.
 *
 * The Nth file descriptor is the device of the host whose address ends in N. A multicast goes to all other hosts.
 * Packets keep their order, and never arrive early. A line on the input sets the one-way delay in nanoseconds, and is
 * echoed when it applies. The relay exits at the end of its input.
 *
 * Build: gcc -O2 -o delayrelay delayrelay.c
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define MAX_HOSTS 16
#define MTU 1500
#define NANOS_PER_SECOND 1000000000LL

struct packet {
	STAILQ_ENTRY(packet) link;
	long long due_nanos;
	int sender;
	ssize_t length;
	union {
		struct iphdr header;
		char bytes[MTU];
	};
};

static STAILQ_HEAD(, packet) in_flight = STAILQ_HEAD_INITIALIZER(in_flight);
/* The standard input, followed by the devices of the hosts 1 to host_count. */
static struct pollfd inputs[1 + MAX_HOSTS] = { { .fd = STDIN_FILENO, .events = POLLIN } };
static int host_count;
static long long delay_nanos;

static long long now_nanos(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

static void receive_all(int host)
{
	for (;;) {
		struct packet *packet = malloc(sizeof(*packet));

		if (!packet) {
			err(1, "malloc");
		}
		packet->length = read(inputs[host].fd, packet->bytes, MTU);
		if (packet->length < 0) {
			if (errno != EAGAIN) {
				err(1, "read from host %d", host);
			}
			free(packet);
			return;
		}
		packet->due_nanos = now_nanos() + delay_nanos;
		packet->sender = host;
		STAILQ_INSERT_TAIL(&in_flight, packet, link);
	}
}

static void deliver(const struct packet *packet)
{
	if (packet->header.version != IPVERSION) {
		return;
	}
	in_addr_t destination = ntohl(packet->header.daddr);

	for (int host = 1; host <= host_count; host++) {
		int is_receiver = IN_MULTICAST(destination) ? host != packet->sender : host == (int)(destination & 0xff);

		if (is_receiver && write(inputs[host].fd, packet->bytes, packet->length) < 0) {
			err(1, "write to host %d", host);
		}
	}
}

/* Returns the time until the next packet is due, or NULL if none is in flight. */
static struct timespec *deliver_due(struct timespec *wait)
{
	for (struct packet *packet; (packet = STAILQ_FIRST(&in_flight)); free(packet)) {
		long long nanos = packet->due_nanos - now_nanos();

		if (nanos > 0) {
			*wait = (struct timespec){ nanos / NANOS_PER_SECOND, nanos % NANOS_PER_SECOND };
			return wait;
		}
		deliver(packet);
		STAILQ_REMOVE_HEAD(&in_flight, link);
	}
	return NULL;
}

int main(int count, char **arguments)
{
	host_count = count - 1;
	if (host_count < 2 || host_count > MAX_HOSTS) {
		errx(2, "expected 2 to %d file descriptors", MAX_HOSTS);
	}
	for (int host = 1; host <= host_count; host++) {
		inputs[host] = (struct pollfd){ .fd = atoi(arguments[host]), .events = POLLIN };
		if (fcntl(inputs[host].fd, F_SETFL, O_NONBLOCK) < 0) {
			err(1, "file descriptor %s", arguments[host]);
		}
	}
	/* A real network does not wait for a CPU, so the relay runs before the hosts' processes where it may. */
	setpriority(PRIO_PROCESS, 0, PRIO_MIN);
	prctl(PR_SET_TIMERSLACK, 1);
	for (;;) {
		struct timespec wait;

		if (ppoll(inputs, 1 + host_count, deliver_due(&wait), NULL) < 0) {
			err(1, "ppoll");
		}
		if (inputs[0].revents) {
			if (scanf("%lld", &delay_nanos) != 1) {
				return 0;
			}
			printf("%lld\n", delay_nanos);
			fflush(stdout);
		}
		for (int host = 1; host <= host_count; host++) {
			if (inputs[host].revents) {
				receive_all(host);
			}
		}
	}
}
