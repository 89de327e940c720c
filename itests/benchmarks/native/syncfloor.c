/*
 * syncfloor FILE ADDRESS [FOLLOWER...]: does only what a replicated operation cannot avoid, with one thread per member.
 *
 * The leader is the member that is given followers. It sends a datagram to each, and waits for all responses. For a
 * write, every member also writes the datagram to its preallocated FILE and syncs it, all of them in parallel.
 *
 * Each member prints "0" when it is ready. The leader then reads lines "IS_WRITE NANOS", repeats that operation for
 * that time, and prints all latencies in nanoseconds on one line.
 *
 * Build: gcc -O2 -o syncfloor syncfloor.c
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define PORT 5405
#define RECORD_BYTES 128
#define FILE_BYTES (1 << 20)
#define TIMEOUT_SECONDS 30

static int file, udp;
/* The first byte specifies whether the operation is a write. */
static char record[RECORD_BYTES];

static long long now_nanos(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * 1000000000LL + time.tv_nsec;
}

static struct sockaddr_in endpoint(const char *address)
{
	return (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = { inet_addr(address) } };
}

/* Writes every block once, so that later syncs need not change the file system's metadata. */
static void create_file(const char *path)
{
	static char page[4096];

	file = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);
	for (size_t offset = 0; offset < FILE_BYTES; offset += sizeof(page)) {
		if (file < 0 || write(file, page, sizeof(page)) < 0) {
			err(1, "%s", path);
		}
	}
	if (fsync(file) < 0) {
		err(1, "%s", path);
	}
}

static void sync_if_write(void)
{
	static off_t offset;

	if (record[0]) {
		if (pwrite(file, record, RECORD_BYTES, offset) != RECORD_BYTES || fdatasync(file) < 0) {
			err(1, "sync");
		}
		offset = (offset + RECORD_BYTES) % FILE_BYTES;
	}
}

static void send_record(struct sockaddr_in receiver)
{
	if (sendto(udp, record, RECORD_BYTES, 0, (struct sockaddr *)&receiver, sizeof(receiver)) < 0) {
		err(1, "send");
	}
}

static struct sockaddr_in receive_record(void)
{
	struct sockaddr_in sender;
	socklen_t length = sizeof(sender);

	if (recvfrom(udp, record, RECORD_BYTES, 0, (struct sockaddr *)&sender, &length) < 0) {
		err(1, "receive");
	}
	return sender;
}

static void follow(void)
{
	for (;;) {
		struct sockaddr_in leader = receive_record();

		sync_if_write();
		send_record(leader);
	}
}

static long long replicate(char **followers, int count)
{
	long long start_nanos = now_nanos();

	for (int index = 0; index < count; index++) {
		send_record(endpoint(followers[index]));
	}
	sync_if_write();
	for (int index = 0; index < count; index++) {
		receive_record();
	}
	return now_nanos() - start_nanos;
}

static void lead(char **followers, int count)
{
	struct timeval timeout = { .tv_sec = TIMEOUT_SECONDS };
	long long nanos;
	int is_write;

	setsockopt(udp, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	while (scanf("%d %lld", &is_write, &nanos) == 2) {
		long long end_nanos = now_nanos() + nanos;

		record[0] = is_write;
		do {
			printf("%lld ", replicate(followers, count));
		} while (now_nanos() < end_nanos);
		puts("");
		fflush(stdout);
	}
}

int main(int count, char **arguments)
{
	if (count < 3) {
		errx(2, "usage: syncfloor FILE ADDRESS [FOLLOWER...]");
	}
	struct sockaddr_in self = endpoint(arguments[2]);

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	create_file(arguments[1]);
	udp = socket(AF_INET, SOCK_DGRAM, 0);
	if (udp < 0 || bind(udp, (struct sockaddr *)&self, sizeof(self)) < 0) {
		err(1, "bind to %s", arguments[2]);
	}
	puts("0");
	fflush(stdout);
	if (count == 3) {
		follow();
	}
	lead(arguments + 3, count - 3);
	return 0;
}
