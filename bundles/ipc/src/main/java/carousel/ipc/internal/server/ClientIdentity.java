package carousel.ipc.internal.server;

/**
 * A client's credentials as reported by the kernel, and its message size limit.
 *
 * @param processId the process id
 * @param userId the effective user id, unsigned
 * @param groupId the effective group id, unsigned
 * @param maxMessageBytes the maximum message size on this connection
 */
record ClientIdentity(int processId, int userId, int groupId, int maxMessageBytes) {}
