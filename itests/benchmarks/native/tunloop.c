/*
 * The least that a balancer on the TUN device "bench" can do: reads a packet of 52 bytes and writes it behind headers that never
 * change. Says "ready", and ends with its input.
 */
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define OUTER 24

/* GRE from 10.99.0.1 to 10.77.0.11, 76 bytes in all. */
static unsigned char packet[2048] = { 0x45, 0, 0, 76, 0, 0, 0x40, 0, 64, 47, 0x25, 0xc8, 10, 99, 0, 1, 10, 77, 0, 11, 0, 0, 8, 0 };

int main(void)
{
	struct ifreq request = { .ifr_name = "bench", .ifr_flags = IFF_TUN | IFF_NO_PI };
	int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
	struct pollfd awaited[] = { { .fd = device, .events = POLLIN }, { .fd = STDIN_FILENO, .events = POLLIN } };

	if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0) {
		perror("tunloop");
		return 1;
	}
	puts("ready");
	fflush(stdout);
	while (!awaited[1].revents) {
		ssize_t length = read(device, packet + OUTER, sizeof(packet) - OUTER);

		if (length < 0) {
			poll(awaited, 2, -1);
		} else if (write(device, packet, OUTER + length) < 0) {
			perror("tunloop");
			return 1;
		}
	}
	return 0;
}
