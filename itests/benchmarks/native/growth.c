/*
 * A client of Corosync's C libraries, for "./carousel bench growth".
 *
 * It reads lines of the form "JOB SIZE", and prints for each the number of items that had the correct result.
 * If a call fails, it names the call and exits with status 1.
 */
#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#define MAX_ITEMS 100000
#define PREFIX "growth."
#define MESSAGE_BYTES 100
#define MESSAGES_PER_GROUP 10

#define CALL(call)                                                     \
    do {                                                               \
        cs_error_t status;                                             \
        while ((status = (call)) == CS_ERR_TRY_AGAIN) usleep(1000);    \
        if (status != CS_OK) {                                         \
            fprintf(stderr, "%s returned status %d\n", #call, status); \
            exit(1);                                                   \
        }                                                              \
    } while (0)

static cmap_handle_t map;
static cmap_track_handle_t tracks[MAX_ITEMS];
static cpg_handle_t members[MAX_ITEMS];
static long events;
static size_t delivered_bytes;

static const char *key(long number) {
    static char name[CMAP_KEYNAME_MAXLEN];
    snprintf(name, sizeof name, PREFIX "%ld", number);
    return name;
}

static void changed(cmap_handle_t handle, cmap_track_handle_t track, int32_t kind, const char *name,
                    struct cmap_notify_value value, struct cmap_notify_value previous, void *data) {
    events++;
}

static void delivered(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message,
                      size_t bytes) {
    events++;
    delivered_bytes = bytes;
}

static int set(long i) {
    CALL(cmap_set_uint32(map, key(i), i));
    return 1;
}

static int get(long i) {
    uint32_t value;
    CALL(cmap_get_uint32(map, key(i), &value));
    return value == i;
}

/* Reads only the first key of an iteration over all keys. */
static int peek(long i) {
    cmap_iter_handle_t iteration;
    char name[CMAP_KEYNAME_MAXLEN + 1];
    CALL(cmap_iter_init(map, PREFIX, &iteration));
    CALL(cmap_iter_next(map, iteration, name, NULL, NULL));
    CALL(cmap_iter_finalize(map, iteration));
    return strncmp(name, PREFIX, strlen(PREFIX)) == 0;
}

static int delete(long i) {
    CALL(cmap_delete(map, key(i)));
    return 1;
}

static int track(long i) {
    CALL(cmap_track_add(map, key(i), CMAP_TRACK_ADD, changed, NULL, &tracks[i]));
    return 1;
}

static int notify(long i) {
    long before = events;
    set(i);
    CALL(cmap_dispatch(map, CS_DISPATCH_ONE));
    return events == before + 1;
}

static int untrack(long i) {
    CALL(cmap_track_delete(map, tracks[i]));
    return delete(i);
}

static int join(long i) {
    cpg_callbacks_t callbacks = {.cpg_deliver_fn = delivered};
    struct cpg_name group;
    group.length = sprintf(group.value, "growth-%ld", i);
    CALL(cpg_initialize(&members[i], &callbacks));
    CALL(cpg_join(members[i], &group));
    return 1;
}

static int exchange(cpg_handle_t member, int messages, size_t bytes) {
    struct iovec message = {calloc(1, bytes), bytes};
    long expected = events + messages;
    for (int sent = 0; sent < messages; sent++) CALL(cpg_mcast_joined(member, CPG_TYPE_AGREED, &message, 1));
    while (events < expected) CALL(cpg_dispatch(member, CS_DISPATCH_ONE));
    free(message.iov_base);
    return delivered_bytes == bytes;
}

static int send_small(long i) {
    return exchange(members[i], MESSAGES_PER_GROUP, MESSAGE_BYTES);
}

static int leave(long i) {
    CALL(cpg_finalize(members[i]));
    return 1;
}

/* Asks each of the three libraries for the state, as a monitoring agent does. */
static int ask(long i) {
    quorum_handle_t quorum;
    votequorum_handle_t votes;
    corosync_cfg_handle_t cfg;
    struct votequorum_info info;
    uint32_t type, node;
    int is_quorate;
    CALL(quorum_initialize(&quorum, NULL, &type));
    CALL(quorum_getquorate(quorum, &is_quorate));
    CALL(quorum_finalize(quorum));
    CALL(corosync_cfg_initialize(&cfg, NULL));
    CALL(corosync_cfg_local_get(cfg, &node));
    CALL(corosync_cfg_finalize(cfg));
    CALL(votequorum_initialize(&votes, NULL));
    CALL(votequorum_getinfo(votes, node, &info));
    CALL(votequorum_finalize(votes));
    return is_quorate && info.node_id == node;
}

static const struct {
    const char *name;
    int (*item)(long);
} JOBS[] = {{"set", set},       {"get", get},         {"peek", peek}, {"delete", delete},   {"track", track},
            {"notify", notify}, {"untrack", untrack}, {"join", join}, {"send", send_small}, {"leave", leave},
            {"ask", ask}};

static long run(const char *job, long size) {
    long correct = 0;
    if (strcmp(job, "kilobytes") == 0) return exchange(members[0], 1, size * 1000) ? size : 0;
    for (size_t j = 0; j < sizeof JOBS / sizeof *JOBS; j++)
        if (strcmp(job, JOBS[j].name) == 0)
            for (long i = 0; i < size && i < MAX_ITEMS; i++) correct += JOBS[j].item(i);
    return correct;
}

int main(void) {
    struct rlimit files;
    char job[32];
    long size;
    getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
    CALL(cmap_initialize(&map));
    while (scanf("%31s %ld", job, &size) == 2) {
        printf("%ld\n", run(job, size));
        fflush(stdout);
    }
    return 0;
}
