package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The incomplete fragmented messages of one group, at most one for each sender. Removing a message releases its memory.
 * Use it on the event loop only.
 */
final class Assemblies {
    private final Map<GroupMember, Assembly> bySender = new HashMap<>();

    @Nullable
    Assembly of(GroupMember sender) {
        return bySender.get(sender);
    }

    /** Adds a message, and drops any incomplete message of the same sender. */
    void put(GroupMember sender, Assembly assembly) {
        drop(sender);
        bySender.put(sender, assembly);
    }

    void drop(GroupMember sender) {
        Assembly dropped = bySender.remove(sender);
        if (dropped != null) {
            dropped.releaseContent();
        }
    }

    void dropAll() {
        releaseContent(sender -> true);
        bySender.clear();
    }

    /** Releases the content of some messages, but keeps tracking them for the listeners that receive fragments. */
    void releaseContent(Predicate<GroupMember> senders) {
        bySender.forEach((sender, assembly) -> {
            if (senders.test(sender)) {
                assembly.releaseContent();
            }
        });
    }

    /** Returns the sender of the message with the most stored bytes. There must be a message. */
    GroupMember largestSender() {
        return Collections.max(
                        bySender.entrySet(),
                        Comparator.comparingInt(entry -> entry.getValue().storedBytes()))
                .getKey();
    }

    long storedBytes() {
        long sum = 0;
        for (Assembly assembly : bySender.values()) {
            sum += assembly.storedBytes();
        }
        return sum;
    }
}
