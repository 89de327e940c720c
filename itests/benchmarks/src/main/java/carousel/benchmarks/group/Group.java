package carousel.benchmarks.group;

import java.util.List;

/** A group whose members receive all messages in the same order. */
sealed interface Group extends AutoCloseable permits CarouselGroup, JGroupsGroup {
    List<String> ADDRESSES = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

    /** Sends to all, this member included. The array is the group's from now on. */
    void send(byte[] message) throws Exception;

    @Override
    void close();
}
