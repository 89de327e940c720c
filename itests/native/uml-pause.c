/*
 * Hides a pause from User Mode Linux, as a hypervisor does; itests/deployment/guest.py preloads it.
 *
 * The kernel takes its time from this machine's monotonic clock. After SIGSTOP and SIGCONT, its watchdog would expire
 * immediately. A running guest reads the clock many times per second, so a long gap between two readings is a pause.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>

#define PAUSE_SECONDS 4

static int (*libc_clock_gettime)(clockid_t, struct timespec *);
static time_t last_seconds;
static time_t hidden_seconds;

__attribute__((constructor)) static void find_libc_clock_gettime(void)
{
	libc_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
	int result = libc_clock_gettime(clock, now);

	if (result == 0 && clock == CLOCK_MONOTONIC) {
		/* The exchange keeps a signal handler from counting the same gap. */
		time_t before = __atomic_exchange_n(&last_seconds, now->tv_sec, __ATOMIC_SEQ_CST);

		if (before != 0 && now->tv_sec - before > PAUSE_SECONDS)
			hidden_seconds += now->tv_sec - before - 1;
		now->tv_sec -= hidden_seconds;
	}
	return result;
}
