/*
 * cpgpace GROUP MEMBERS PRIORITY: a member of a process group that sends messages at given times, and records
 * what it receives. A PRIORITY above 0 selects SCHED_FIFO, so that a busy machine delays the node and not this client.
 *
 * It prints "ready" when the group has MEMBERS members. Then it reads one command per run, until its input ends. All
 * times are nanoseconds of CLOCK_MONOTONIC:
 *
 *   BEGIN FIRST INTERVAL COUNT END EXPECTED SIZE
 *
 * The run lasts from BEGIN to END. The client sends COUNT messages of SIZE bytes, starting at FIRST. It then waits
 * until it has received EXPECTED messages since its last response, or until they stop arriving, and responds with one line:
 *
 *   RECEIVED ORDER_HASH LONGEST_GAP LATENCY...
 *
 * The first gap is measured from BEGIN. Each 64-byte message from another node has a latency, from the send call to
 * its delivery. Other sizes, and messages that begin with zeros, such as those of cpgload, are only counted.
 *
 * Build: gcc -O2 -o cpgpace cpgpace.c -lcpg -lpthread
 */
#include <corosync/cpg.h>
#include <inttypes.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define MESSAGE_BYTES 64
#define MAX_MESSAGE_BYTES (4 << 20)
#define MAX_SAMPLES 2400000
#define NANOS_PER_SECOND 1000000000L
#define STALL_TIMEOUT_NANOS (20 * NANOS_PER_SECOND)
#define RETRY_MICROS 500
#define POLL_MICROS 2000

struct deliveries {
	int64_t count, latest_time, longest_gap;
	uint64_t order_hash;
	size_t samples;
};

static cpg_handle_t handle;
static unsigned int own_node;
static atomic_size_t members;

/* The lock guards both variables. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct deliveries run;
static int64_t latencies[MAX_SAMPLES];

static int64_t now(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

static void sleep_until(int64_t nanos)
{
	struct timespec time = { nanos / NANOS_PER_SECOND, nanos % NANOS_PER_SECOND };

	clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL);
}

static void require(cs_error_t result, const char *call)
{
	if (result != CS_OK) {
		fprintf(stderr, "cpgpace: %s failed with error %d\n", call, result);
		exit(1);
	}
}

/* Returns whether a call that was first tried at that time should be repeated. */
static int should_retry(cs_error_t result, int64_t first_attempt, const char *call)
{
	if (result == CS_ERR_TRY_AGAIN && now() - first_attempt < STALL_TIMEOUT_NANOS) {
		usleep(RETRY_MICROS);
		return 1;
	}
	require(result, call);
	return 0;
}

static void on_message(cpg_handle_t unused, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message,
		       size_t length)
{
	int64_t time = now(), sent = 0;

	if (length == MESSAGE_BYTES)
		memcpy(&sent, message, sizeof(sent));
	pthread_mutex_lock(&lock);
	run.count++;
	run.order_hash = 31 * run.order_hash + sent;
	if (run.latest_time && time - run.latest_time > run.longest_gap)
		run.longest_gap = time - run.latest_time;
	run.latest_time = time;
	if (sent && node != own_node && run.samples < MAX_SAMPLES)
		latencies[run.samples++] = time - sent;
	pthread_mutex_unlock(&lock);
}

static void on_group_change(cpg_handle_t unused, const struct cpg_name *group, const struct cpg_address *current,
			    size_t current_count, const struct cpg_address *left, size_t left_count,
			    const struct cpg_address *added, size_t added_count)
{
	members = current_count;
}

static void *dispatch(void *unused)
{
	require(cpg_dispatch(handle, CS_DISPATCH_BLOCKING), "cpg_dispatch");
	return NULL;
}

static void join(const char *name, size_t expected_members)
{
	cpg_callbacks_t callbacks = { .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_group_change };
	struct cpg_name group = { .length = strnlen(name, CPG_MAX_NAME_LENGTH) };
	int64_t begin = now();
	pthread_t thread;

	memcpy(group.value, name, group.length);
	while (should_retry(cpg_initialize(&handle, &callbacks), begin, "cpg_initialize"))
		continue;
	while (should_retry(cpg_local_get(handle, &own_node), begin, "cpg_local_get"))
		continue;
	require(pthread_create(&thread, NULL, dispatch, NULL) ? CS_ERR_NO_RESOURCES : CS_OK, "pthread_create");
	while (should_retry(cpg_join(handle, &group), begin, "cpg_join"))
		continue;
	while (should_retry(members < expected_members ? CS_ERR_TRY_AGAIN : CS_OK, begin, "waiting for the members"))
		continue;
}

static void send_message(size_t size)
{
	static int64_t message[MAX_MESSAGE_BYTES / sizeof(int64_t)];
	struct iovec vector = { message, size };

	require(size > sizeof(message) ? CS_ERR_TOO_BIG : CS_OK, "sending");
	message[0] = now();
	while (should_retry(cpg_mcast_joined(handle, CPG_TYPE_AGREED, &vector, 1), message[0], "cpg_mcast_joined"))
		continue;
}

static void begin_run(int64_t begin)
{
	pthread_mutex_lock(&lock);
	if (run.count == 0)
		run.latest_time = begin;
	pthread_mutex_unlock(&lock);
}

static void finish_run(int64_t expected)
{
	int64_t begin = now();

	pthread_mutex_lock(&lock);
	while (run.count < expected && now() - (run.latest_time > begin ? run.latest_time : begin) < STALL_TIMEOUT_NANOS) {
		pthread_mutex_unlock(&lock);
		usleep(POLL_MICROS);
		pthread_mutex_lock(&lock);
	}
	printf("%" PRId64 " %" PRIu64 " %" PRId64, run.count, run.order_hash, run.longest_gap);
	for (size_t i = 0; i < run.samples; i++)
		printf(" %" PRId64, latencies[i]);
	run = (struct deliveries){ 0 };
	pthread_mutex_unlock(&lock);
	printf("\n");
	fflush(stdout);
}

int main(int argc, char **argv)
{
	int64_t begin, first, interval, count, end, expected, size;

	if (argc != 4) {
		fprintf(stderr, "usage: cpgpace GROUP MEMBERS PRIORITY\n");
		return 2;
	}
	struct sched_param scheduling = { .sched_priority = atoi(argv[3]) };

	if (scheduling.sched_priority > 0 && sched_setscheduler(0, SCHED_FIFO, &scheduling) != 0) {
		perror("cpgpace: cannot select real-time scheduling (try --sched-rr no)");
		return 1;
	}
	join(argv[1], atoi(argv[2]));
	printf("ready\n");
	fflush(stdout);
	while (scanf("%" SCNd64 "%" SCNd64 "%" SCNd64 "%" SCNd64 "%" SCNd64 "%" SCNd64 "%" SCNd64, &begin, &first,
		     &interval, &count, &end, &expected, &size) == 7) {
		begin_run(begin);
		for (int64_t i = 0; i < count; i++) {
			sleep_until(first + i * interval);
			send_message(size);
		}
		sleep_until(end);
		finish_run(expected);
	}
	return 0;
}
