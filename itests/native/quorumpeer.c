/*
 * quorumpeer: asks a node whether it is quorate.
 * Build: cc -O2 -o quorumpeer quorumpeer.c -lquorum -lvotequorum -lcorosync_common
 *
 * quorumpeer poll MILLIS  queries libquorum at this interval, and prints a line for each response and notification:
 *                           query NANOS QUORATE           NANOS is a time before the query was sent
 *                           view NANOS QUORATE ID,ID...   NANOS is a time after the notification arrived
 *                         The clock is CLOCK_MONOTONIC, which all nodes of a test share.
 * quorumpeer rings MILLIS waits for the node to start, and then acts as "poll". It also prints each new ring:
 *                           ring NANOS ID,ID... ID,ID...  the members, and the nodes that left, even if they are back
 * quorumpeer quorum       connects, and sends one query for each line of input. Prints "asking" before the query, and
 * quorumpeer votequorum N "quorate 0" or "quorate 1" after it.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <corosync/corotypes.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

static void check(const char *call, cs_error_t status)
{
	if (status != CS_OK) {
		fprintf(stderr, "quorumpeer: %s failed: %s\n", call, cs_strerror(status));
		exit(1);
	}
}

static long long now_nanos(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000LL + now.tv_nsec;
}

static void print_ids(uint32_t count, const uint32_t *ids, char end)
{
	for (uint32_t i = 0; i < count; i++)
		printf("%s%u", i == 0 ? "" : ",", ids[i]);
	putchar(end);
}

static void print_view(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *members)
{
	printf("view %lld %u ", now_nanos(), quorate);
	print_ids(count, members, '\n');
}

static void print_view_v1(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t count,
	const uint32_t *members)
{
	print_view(handle, quorate, ring.seq, count, (uint32_t *)members);
}

static void print_ring(quorum_handle_t handle, struct quorum_ring_id ring, uint32_t count, const uint32_t *members,
	uint32_t joined_count, const uint32_t *joined, uint32_t left_count, const uint32_t *left)
{
	printf("ring %lld ", now_nanos());
	print_ids(count, members, ' ');
	print_ids(left_count, left, '\n');
}

static quorum_handle_t connect_when_started(int interval_millis)
{
	quorum_model_v1_data_t model = { .quorum_notify_fn = print_view_v1, .nodelist_notify_fn = print_ring };
	quorum_handle_t handle;
	uint32_t type;

	while (quorum_model_initialize(&handle, QUORUM_MODEL_V1, (quorum_model_data_t *)&model, &type, NULL) != CS_OK)
		poll(NULL, 0, interval_millis);
	return handle;
}

static quorum_handle_t connect_to_quorum(void)
{
	quorum_callbacks_t callbacks = { .quorum_notify_fn = print_view };
	quorum_handle_t handle;
	uint32_t type;

	check("quorum_initialize", quorum_initialize(&handle, &callbacks, &type));
	return handle;
}

static void poll_forever(quorum_handle_t handle, int interval_millis)
{
	struct pollfd events = { .events = POLLIN };
	cs_error_t status;

	while ((status = quorum_trackstart(handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES)) == CS_ERR_TRY_AGAIN)
		poll(NULL, 0, interval_millis);
	check("quorum_trackstart", status);
	check("quorum_fd_get", quorum_fd_get(handle, &events.fd));
	for (;;) {
		long long sent_nanos;
		int quorate;

		if (poll(&events, 1, interval_millis) > 0)
			check("quorum_dispatch", quorum_dispatch(handle, CS_DISPATCH_ALL));
		sent_nanos = now_nanos();
		status = quorum_getquorate(handle, &quorate);
		if (status == CS_ERR_TRY_AGAIN)
			continue;
		check("quorum_getquorate", status);
		printf("query %lld %d\n", sent_nanos, quorate);
	}
}

static int await_request(void)
{
	char line[80];

	return fgets(line, sizeof line, stdin) != NULL && puts("asking") >= 0;
}

static void ask_quorum(void)
{
	quorum_handle_t handle = connect_to_quorum();
	int quorate;

	while (await_request()) {
		check("quorum_getquorate", quorum_getquorate(handle, &quorate));
		printf("quorate %d\n", quorate);
	}
}

static void ask_votequorum(const char *node_id)
{
	votequorum_handle_t handle;
	struct votequorum_info info;

	check("votequorum_initialize", votequorum_initialize(&handle, NULL));
	while (await_request()) {
		check("votequorum_getinfo", votequorum_getinfo(handle, atoi(node_id), &info));
		printf("quorate %d\n", (info.flags & VOTEQUORUM_INFO_QUORATE) != 0);
	}
}

int main(int argc, char **argv)
{
	const char *mode = argc > 1 ? argv[1] : "";

	setvbuf(stdout, NULL, _IOLBF, 0);
	if (!strcmp(mode, "poll") && argc == 3) {
		poll_forever(connect_to_quorum(), atoi(argv[2]));
	} else if (!strcmp(mode, "rings") && argc == 3) {
		poll_forever(connect_when_started(atoi(argv[2])), atoi(argv[2]));
	} else if (!strcmp(mode, "quorum")) {
		ask_quorum();
	} else if (!strcmp(mode, "votequorum") && argc == 3) {
		ask_votequorum(argv[2]);
	} else {
		fprintf(stderr, "Usage: quorumpeer poll MILLIS | rings MILLIS | quorum | votequorum NODE_ID\n");
		return 2;
	}
	return 0;
}
