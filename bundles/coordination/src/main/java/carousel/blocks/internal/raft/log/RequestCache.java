package carousel.blocks.internal.raft.log;

import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that members have sent and that the leader has not yet put into the log, oldest first. */
public final class RequestCache {
    private record Key(long process, long number) {
        Key(CommandReference id) {
            this(id.process(), id.number());
        }
    }

    private final Map<Key, Command> commands = new LinkedHashMap<>();
    private final long maxBytes;
    private long sizeBytes;

    public RequestCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds a command. A full cache drops the oldest ones, which are then sent again or fetched from the leader. */
    public void add(Command command) {
        Command replaced = commands.put(new Key(command.id()), command);
        sizeBytes += command.sizeBytes() - (replaced == null ? 0 : replaced.sizeBytes());
        while (sizeBytes > maxBytes && commands.size() > 1) {
            var _ = takeOldest();
        }
    }

    public @Nullable Command takeOldest() {
        if (commands.isEmpty()) {
            return null;
        }
        Iterator<Command> oldestFirst = commands.values().iterator();
        Command oldest = oldestFirst.next();
        oldestFirst.remove();
        sizeBytes -= oldest.sizeBytes();
        return oldest;
    }

    /** Removes and returns the command that the leader has named, or returns null if it is missing. */
    public @Nullable Command take(CommandReference id) {
        Command command = commands.remove(new Key(id));
        if (command == null) {
            return null;
        }
        sizeBytes -= command.sizeBytes();
        // A command that was sent again has the same bytes, but may differ in the other fields.
        return new Command(id, command.bytes());
    }

    public void clear() {
        commands.clear();
        sizeBytes = 0;
    }
}
