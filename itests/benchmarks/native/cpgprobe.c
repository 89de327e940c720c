/*
 * cpgprobe SECONDS RATE: the client of run-faults. It multicasts RATE messages per second to a process group of its
 * own, and prints one line per event with the CLOCK_MONOTONIC time in seconds:
 *
 *   TIME start             the client has joined the group
 *   TIME delivered DUE     the message that was due to be sent at time DUE has come back
 *   TIME ring MEMBERS      the ring has changed and now has that many members
 *   TIME end               the time is over
 *
 * Messages that the node rejects during a ring change are sent later with their original due time, so that the
 * latencies include the wait.
 *
 * Build: gcc -O2 -o cpgprobe cpgprobe.c -lcpg
 */
#include <corosync/cpg.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define POLL_MILLIS 2
#define JOIN_ATTEMPTS 300

static int joined;

static double monotonic_seconds(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec + time.tv_nsec * 1e-9;
}

static void on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message,
		       size_t length)
{
	double due;

	if (length == sizeof(due)) {
		memcpy(&due, message, sizeof(due));
		printf("%.6f delivered %.6f\n", monotonic_seconds(), due);
	}
}

static void on_group_change(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
			    size_t member_count, const struct cpg_address *left, size_t left_count,
			    const struct cpg_address *added, size_t added_count)
{
	joined = 1;
}

static void on_ring_change(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t member_count, const uint32_t *members)
{
	printf("%.6f ring %u\n", monotonic_seconds(), member_count);
}

static void require(cs_error_t result, const char *call)
{
	if (result != CS_OK) {
		fprintf(stderr, "cpgprobe: %s failed with error %d\n", call, result);
		exit(1);
	}
}

static void dispatch(cpg_handle_t handle, int timeout_millis)
{
	struct pollfd readable = { .events = POLLIN };

	require(cpg_fd_get(handle, &readable.fd), "cpg_fd_get");
	if (poll(&readable, 1, timeout_millis) > 0)
		require(cpg_dispatch(handle, CS_DISPATCH_ALL), "cpg_dispatch");
}

static cpg_handle_t join(void)
{
	cpg_model_v1_data_t callbacks = { .model = CPG_MODEL_V1, .cpg_deliver_fn = on_message,
		.cpg_confchg_fn = on_group_change, .cpg_totem_confchg_fn = on_ring_change };
	struct cpg_name group = { .value = "bench-faults" };
	cs_error_t result = CS_ERR_TRY_AGAIN;
	cpg_handle_t handle;

	group.length = strlen(group.value);
	require(cpg_model_initialize(&handle, CPG_MODEL_V1, (cpg_model_data_t *)&callbacks, NULL), "cpg_model_initialize");
	for (int attempt = 0; attempt < JOIN_ATTEMPTS && !joined; attempt++) {
		if (result == CS_ERR_TRY_AGAIN)
			result = cpg_join(handle, &group);
		dispatch(handle, 100);
	}
	require(result == CS_OK && !joined ? CS_ERR_TIMEOUT : result, "cpg_join");
	return handle;
}

int main(int argc, char **argv)
{
	if (argc != 3 || atof(argv[1]) <= 0 || atof(argv[2]) <= 0) {
		fprintf(stderr, "usage: cpgprobe SECONDS RATE\n");
		return 2;
	}
	cpg_handle_t handle = join();
	double due = monotonic_seconds(), end = due + atof(argv[1]), interval = 1 / atof(argv[2]);

	printf("%.6f start\n", due);
	fflush(stdout);
	while (monotonic_seconds() < end) {
		double wait = due - monotonic_seconds();

		if (wait <= 0) {
			struct iovec message = { &due, sizeof(due) };
			cs_error_t result = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &message, 1);

			if (result != CS_ERR_TRY_AGAIN) {
				require(result, "cpg_mcast_joined");
				due += interval;
				continue;
			}
		}
		dispatch(handle, wait > 0 ? (int)(wait * 1000) : POLL_MILLIS);
	}
	printf("%.6f end\n", monotonic_seconds());
	return 0;
}
