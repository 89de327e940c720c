/*
 * Waits for the node to start, and then sends a message to a process group five times per second. Prints
 * "delivery NANOS" whenever one of its own messages arrives, with the time of CLOCK_MONOTONIC.
 */
#include <poll.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>
#include <corosync/corotypes.h>
#include <corosync/cpg.h>

#define INTERVAL_MILLIS 200

static unsigned int own_node_id;

static long long now_nanos(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000LL + now.tv_nsec;
}

static void print_delivery(cpg_handle_t handle, const struct cpg_name *group, uint32_t node_id, uint32_t pid,
	void *message, size_t length)
{
	if (node_id == own_node_id)
		printf("delivery %lld\n", now_nanos());
}

static int fail(const char *call, cs_error_t status)
{
	fprintf(stderr, "stallpeer: %s failed: %s\n", call, cs_strerror(status));
	return 1;
}

int main(void)
{
	cpg_callbacks_t callbacks = { .cpg_deliver_fn = print_delivery };
	struct cpg_name group = { 6, "stalls" };
	struct iovec message = { "x", 1 };
	struct pollfd events = { .events = POLLIN };
	long long due_nanos = 0;
	cpg_handle_t handle;
	cs_error_t status;

	setlinebuf(stdout);
	while (cpg_initialize(&handle, &callbacks) != CS_OK)
		usleep(INTERVAL_MILLIS * 1000);
	while ((status = cpg_local_get(handle, &own_node_id)) == CS_ERR_TRY_AGAIN)
		usleep(INTERVAL_MILLIS * 1000);
	if (status != CS_OK)
		return fail("cpg_local_get", status);
	while ((status = cpg_join(handle, &group)) == CS_ERR_TRY_AGAIN)
		usleep(INTERVAL_MILLIS * 1000);
	if (status != CS_OK)
		return fail("cpg_join", status);
	cpg_fd_get(handle, &events.fd);
	for (;;) {
		if (now_nanos() >= due_nanos) {
			due_nanos = now_nanos() + INTERVAL_MILLIS * 1000000LL;
			status = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &message, 1);
			if (status != CS_OK && status != CS_ERR_TRY_AGAIN)
				return fail("cpg_mcast_joined", status);
		}
		long long wait_millis = (due_nanos - now_nanos()) / 1000000 + 1;

		if (poll(&events, 1, wait_millis > 0 ? wait_millis : 0) > 0
				&& (status = cpg_dispatch(handle, CS_DISPATCH_ALL)) != CS_OK)
			return fail("cpg_dispatch", status);
	}
}
