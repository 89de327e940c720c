/*
 * Lets User Mode Linux 6.1 run on CPUs with AMX; boot-guest preloads it there.
 *
 * That kernel restores the registers of its processes from a buffer that ends before the AMX state, and the host
 * rejects a partial buffer with EFAULT. This wrapper pads it with zeros, which is the state of unused AMX registers.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <stdarg.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/types.h>
#include <sys/uio.h>

static long (*libc_ptrace)(enum __ptrace_request, ...);

/* The buffer is static because the kernel's stacks are small. Only one thread restores registers. */
static char padded[1 << 16];
static size_t host_bytes;

__attribute__((constructor)) static void find_libc_ptrace(void)
{
	libc_ptrace = dlsym(RTLD_NEXT, "ptrace");
}

static long set_padded_state(pid_t pid, const struct iovec *partial)
{
	struct iovec whole = {padded, sizeof padded};

	if (!host_bytes) {
		if (libc_ptrace(PTRACE_GETREGSET, pid, (void *)NT_X86_XSTATE, &whole) < 0)
			return -1;
		host_bytes = whole.iov_len;
		memset(padded, 0, host_bytes);
	}
	memcpy(padded, partial->iov_base, partial->iov_len < host_bytes ? partial->iov_len : host_bytes);
	whole.iov_len = host_bytes;
	return libc_ptrace(PTRACE_SETREGSET, pid, (void *)NT_X86_XSTATE, &whole);
}

long ptrace(enum __ptrace_request request, ...)
{
	va_list arguments;

	va_start(arguments, request);
	pid_t pid = va_arg(arguments, pid_t);
	void *address = va_arg(arguments, void *);
	void *data = va_arg(arguments, void *);
	va_end(arguments);

	if (request == PTRACE_SETREGSET && address == (void *)NT_X86_XSTATE)
		return set_padded_state(pid, data);
	return libc_ptrace(request, pid, address, data);
}
