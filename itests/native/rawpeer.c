/*
 * rawpeer: a group member that sends and prints arbitrary bytes.
 * Build: cc -O2 -o rawpeer rawpeer.c -lcpg     (Debian: libcpg-dev)
 *
 * rawpeer GROUP   joins the group and prints "joined". It sends each line of standard input, given in hexadecimal, as
 *                 one message, and prints each message that it receives in the same form. It exits at the end of input.
 */
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <corosync/corotypes.h>
#include <corosync/cpg.h>

#define MAX_MESSAGE_BYTES 4096
#define RETRY_MICROSECONDS 10000

static int joined;

static void print_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *message,
                          size_t length)
{
    for (size_t i = 0; i < length; i++)
        printf("%02x", ((unsigned char *)message)[i]);
    puts("");
}

static void print_first_change(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
                               size_t member_count, const struct cpg_address *left, size_t left_count,
                               const struct cpg_address *added, size_t added_count)
{
    if (!joined)
        puts("joined");
    joined = 1;
}

static cs_error_t send_line(cpg_handle_t handle, const char *line)
{
    unsigned char bytes[MAX_MESSAGE_BYTES];
    struct iovec message = {bytes, 0};
    cs_error_t status;

    while (message.iov_len < sizeof bytes && sscanf(line + 2 * message.iov_len, "%2hhx", &bytes[message.iov_len]) == 1)
        message.iov_len++;
    while ((status = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &message, 1)) == CS_ERR_TRY_AGAIN)
        usleep(RETRY_MICROSECONDS);
    return status;
}

int main(int argc, char **argv)
{
    cpg_callbacks_t callbacks = {print_message, print_first_change};
    struct cpg_name group = {0};
    struct pollfd watched[2] = {{STDIN_FILENO, POLLIN, 0}, {-1, POLLIN, 0}};
    char line[2 * MAX_MESSAGE_BYTES + 2];
    cpg_handle_t handle;
    cs_error_t status;

    if (argc != 2 || strlen(argv[1]) > sizeof group.value) {
        fputs("usage: rawpeer GROUP\n", stderr);
        return 2;
    }
    setvbuf(stdin, NULL, _IONBF, 0); /* poll does not see lines in a buffer */
    setvbuf(stdout, NULL, _IOLBF, 0);
    group.length = strlen(argv[1]);
    memcpy(group.value, argv[1], group.length);
    status = cpg_initialize(&handle, &callbacks);
    if (status == CS_OK) {
        cpg_fd_get(handle, &watched[1].fd);
        while ((status = cpg_join(handle, &group)) == CS_ERR_TRY_AGAIN)
            usleep(RETRY_MICROSECONDS);
    }
    while (status == CS_OK && poll(watched, 2, -1) > 0) {
        if (watched[1].revents)
            status = cpg_dispatch(handle, CS_DISPATCH_ALL);
        else if (fgets(line, sizeof line, stdin))
            status = send_line(handle, line);
        else
            return 0;
    }
    printf("failed with status %d\n", status);
    return 1;
}
