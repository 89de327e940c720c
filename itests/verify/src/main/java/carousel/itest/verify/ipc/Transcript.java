package carousel.itest.verify.ipc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one connection. Responses follow the order of their requests; multicasts have no response (ipc-wire
 * 5.1).
 */
final class Transcript {
    private static final String UNANSWERED = "REQ_MCAST";

    private final List<Message> messages = new ArrayList<>();
    private final Map<Message, Message> responses = new HashMap<>();
    private final Queue<Message> unanswered = new ArrayDeque<>();

    /** The connections of a recording. */
    static List<Transcript> of(IpcRecording recording) {
        Map<Integer, Transcript> transcripts = new HashMap<>();
        List<Transcript> all = new ArrayList<>();
        for (Message message : recording.messages()) {
            if (message.is(Message.DISCONNECT)) {
                transcripts.remove(message.connection()); // its number may stand for another one afterwards
                continue;
            }
            transcripts
                    .computeIfAbsent(message.connection(), _ -> {
                        Transcript begun = new Transcript();
                        all.add(begun);
                        return begun;
                    })
                    .add(message);
        }
        return all;
    }

    private void add(Message message) {
        messages.add(message);
        if (message.is("request") && !message.name().equals(UNANSWERED)) {
            unanswered.add(message);
        } else if (message.is("response")) {
            Message request = unanswered.poll();
            if (request == null) {
                throw new Difference(message, "is a response without a request");
            }
            responses.put(request, message);
        }
    }

    List<Message> messages() {
        return messages;
    }

    String service() {
        return messages.get(0).service();
    }

    /** The answer to a request; null when there is none. */
    @Nullable
    Message response(Message request) {
        return responses.get(request);
    }

    /** Returns the matching responses after a message, for requests with a handle. */
    List<MessageFields> answersWith(long handle, Message from, String requestName) {
        List<MessageFields> found = new ArrayList<>();
        for (Message message : after(from, one -> one.name().equals(requestName))) {
            Message response = responses.get(message);
            if (response != null
                    && message.fields().number("handle") == handle
                    && Difference.error(response) == Difference.OK) {
                found.add(response.fields());
            }
        }
        return found;
    }

    /** Returns the matching messages after the given one. */
    List<Message> after(Message place, Predicate<Message> wanted) {
        return messages.stream()
                .filter(message -> message.number() > place.number() && wanted.test(message))
                .toList();
    }
}
