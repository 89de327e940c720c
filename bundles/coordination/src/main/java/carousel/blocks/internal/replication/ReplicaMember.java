package carousel.blocks.internal.replication;

import carousel.api.cpg.GroupMember;

/**
 * One uninterrupted membership of a process in a replicated group.
 *
 * @param address the node and process
 * @param incarnation the revision of the log entry that admitted the member. A process gets a higher one after a
 *     restart or after the majority has continued without it. Members that were admitted together have the same number
 */
public record ReplicaMember(GroupMember address, long incarnation) {}
