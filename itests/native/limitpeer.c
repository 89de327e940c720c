/*
 * limitpeer: a client that repeats one call until the node refuses it.
 * Build: cc -O2 -o limitpeer limitpeer.c -lcpg -lcmap -lcorosync_common
 *
 * limitpeer values PREFIX BYTES   stores keys with strings of that size, and deletes them after the refusal
 * limitpeer iterations            begins cmap iterations, and finalizes none
 * limitpeer trackers              adds cmap trackers
 * limitpeer groups                begins cpg iterations, and finalizes none
 *
 * It prints "status STATUS after CALLS", with the status 1 (CS_OK) if no call was refused.
 */
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MAX_CALLS 200000

static cmap_handle_t map;
static cpg_handle_t cpg;
static const char *prefix = "limit.";
static char value[16384];
static size_t value_bytes;

static const char *key(int number)
{
	static char name[CMAP_KEYNAME_MAXLEN];

	snprintf(name, sizeof(name), "%s%d", prefix, number);
	return name;
}

static void notify(cmap_handle_t h, cmap_track_handle_t t, int32_t event, const char *name,
		   struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *data)
{
}

static cs_error_t call(const char *mode, int number)
{
	uint64_t handle;

	if (!strcmp(mode, "values"))
		return cmap_set_string(map, key(number), value);
	if (!strcmp(mode, "iterations"))
		return cmap_iter_init(map, "totem.", &handle);
	if (!strcmp(mode, "trackers"))
		return cmap_track_add(map, key(number), CMAP_TRACK_ADD, notify, NULL, &handle);
	return cpg_iteration_initialize(cpg, CPG_ITERATION_ALL, NULL, &handle);
}

int main(int argc, char **argv)
{
	cs_error_t status = CS_OK;
	int calls = 0;

	if (argc != 2 && argc != 4) {
		fprintf(stderr, "usage: see the head of limitpeer.c\n");
		return 2;
	}
	if (argc == 4) {
		prefix = argv[2];
		value_bytes = strtoul(argv[3], NULL, 10);
	}
	if (value_bytes >= sizeof(value) || cmap_initialize(&map) != CS_OK || cpg_initialize(&cpg, NULL) != CS_OK) {
		fprintf(stderr, "the value is too long, or the node does not accept the connection\n");
		return 2;
	}
	memset(value, 'x', value_bytes);
	while (calls < MAX_CALLS && (status == CS_OK || status == CS_ERR_TRY_AGAIN)) {
		status = call(argv[1], calls);
		calls += status == CS_OK;
	}
	for (int number = 0; argc == 4 && number < calls; number++)
		cmap_delete(map, key(number));
	printf("status %d after %d\n", status, calls);
	return 0;
}
