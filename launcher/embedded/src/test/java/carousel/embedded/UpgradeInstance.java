package carousel.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** One instance of an application. It uses only the JDK's types, so that each release can implement it. */
public interface UpgradeInstance extends AutoCloseable {
    /** A held lock. */
    record Grant(long token, BooleanSupplier isHeld) {}

    /** Returns the counter's next value, or 0 if the write has failed or its outcome is unknown. */
    long increment();

    Grant acquire(String lock) throws InterruptedException;

    boolean isTaken(String lock);

    void put(String key, String value);

    Map<String, String> entries();

    /** Sets an entry with a short time to live. */
    void putBriefly(String key);

    /** Sets an entry that lives for a second, and then changes it by compare-and-set. */
    void updateBriefEntry(String key);

    /** Needs release 0.9.0. */
    boolean isUpgraded();

    void backup(Path file) throws IOException;

    void restore(Path file) throws IOException;

    void addMember(int id, String address);

    void removeMember(int id);

    /** Returns the node ids of the ring's nodelist and of the voters. */
    String describeMembers();

    @Override
    void close();
}
