package carousel.itest.growth;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The command {@code growth:groups}, which uses process groups with one member each. */
@Component(
        service = GroupJobs.class,
        immediate = true,
        property = {"osgi.command.scope=growth", "osgi.command.function=groups"})
public final class GroupJobs {
    private static final String PREFIX = "growth-";
    private static final int MESSAGES_PER_GROUP = 10;
    private static final int MESSAGE_BYTES = 100;

    private final Cpg cpg;
    private final List<CpgSession> sessions = new ArrayList<>();
    private final Semaphore deliveries = new Semaphore(0);

    @Activate
    public GroupJobs(@Reference Cpg cpg) {
        this.cpg = cpg;
    }

    public long groups(String job, int size) throws InterruptedException {
        return switch (job) {
            case "join" ->
                Calls.all(size, i -> {
                            sessions.add(cpg.join(PREFIX + i, (_, _) -> deliveries.release()));
                            return sessions.getLast().joined();
                        })
                        .size();
            case "send" -> {
                int messages = size * MESSAGES_PER_GROUP;
                Calls.all(messages, i -> sessions.get(i % size).multicast(ByteBuffer.allocate(MESSAGE_BYTES)));
                yield Calls.events(deliveries, messages) / MESSAGES_PER_GROUP;
            }
            case "list" ->
                Calls.result(cpg.groups()).keySet().stream()
                        .filter(name -> name.toString().startsWith(PREFIX))
                        .count();
            case "leave" -> {
                int left = sessions.size();
                sessions.forEach(CpgSession::close);
                sessions.clear();
                yield left;
            }
            default -> throw new IllegalArgumentException("Unknown job: " + job);
        };
    }
}
