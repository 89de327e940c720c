package carousel.itest.verify.ipc;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.ipc.internal.message.IpcMessages;
import carousel.ipc.internal.server.SetupMessages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Replays recorded connections against the IPC server's services, which call a {@link Script} instead of the node.
 * Their calls must match the requests, and their responses and events must match the daemon's.
 */
public final class IpcVerification {
    private static final int REQUEST_ID = 0;
    private static final int REFUSED_ID = 0;

    /** The daemon does not set the error field of zero-copy responses (ipc-wire 9). */
    private static final Set<String> ANSWERED_WITHOUT_ERROR = Set.of("REQ_ZC_ALLOC", "REQ_ZC_FREE");

    private static final Set<String> EVENTS_WITHOUT_ERROR =
            Set.of("RES_DELIVER_CALLBACK", "RES_PARTIAL_DELIVER_CALLBACK");

    /** Returns a message for each connection that differs from the recording. */
    public List<String> verify(IpcRecording recording) {
        List<String> wrong = new ArrayList<>();
        try {
            for (Transcript transcript : Transcript.of(recording)) {
                try {
                    replay(transcript);
                } catch (Difference e) {
                    wrong.add(Objects.requireNonNullElse(e.getMessage(), ""));
                }
            }
        } catch (Difference e) {
            wrong.add(Objects.requireNonNullElse(e.getMessage(), ""));
        }
        return wrong;
    }

    private static void replay(Transcript transcript) {
        setUp(transcript);
        new Replay(transcript).run();
    }

    /** The two messages that begin a connection (ipc-wire 1). */
    private static void setUp(Transcript transcript) {
        int max = 0;
        for (Message message : transcript.messages()) {
            if (message.is("setup")) {
                MessageFields fields = fields(message);
                if (message.name().equals("AUTHENTICATE_REQUEST")) {
                    ByteBuffer request = message.bytes();
                    Difference.requireEqual(message, "length", request.limit(), SetupMessages.REQUEST_BYTES);
                    String problem = SetupMessages.validate(request);
                    if (problem != null) {
                        throw new Difference(message, "is rejected by Carousel: " + problem);
                    }
                    max = SetupMessages.maxMessageBytes(request);
                    Difference.requireEqual(message, "most", fields.number("most"), (long) max);
                } else {
                    answerSetUp(message, fields, max);
                }
            }
        }
    }

    private static void answerSetUp(Message message, MessageFields recorded, int max) {
        int error = recorded.integer("error");
        ByteBuffer own = error == 0
                ? SetupMessages.welcome(
                        recorded.integer("type"),
                        recorded.text("request"),
                        recorded.text("response"),
                        recorded.text("event"),
                        max)
                : SetupMessages.refusal(-error);
        Difference.requireEqual(message, "length", message.bytes().limit(), own.limit());
        Map<String, Object> ownFields =
                Layout.of(message.service(), message.name()).read(own).all();
        recorded.all()
                .forEach((name, value) ->
                        Difference.requireEqual(message, name, value, Objects.requireNonNull(ownFields.get(name))));
    }

    private static MessageFields fields(Message message) {
        try {
            return message.fields();
        } catch (IndexOutOfBoundsException e) {
            throw new Difference(message, "is too short for its fields");
        }
    }

    /** One connection. */
    private static final class Replay {
        private final Transcript transcript;
        private final Map<Long, Long> ownHandles = new HashMap<>();
        private final RecordingClient client = new RecordingClient();
        private final Script script;
        private final IpcService service;
        private final IpcSession session;
        private int events;

        Replay(Transcript transcript) {
            this.transcript = transcript;
            script = switch (transcript.service()) {
                case "cmap" -> new CmapScript(transcript);
                case "cfg" -> new CfgScript(transcript);
                case "cpg" -> new CpgScript(transcript, ownHandles);
                case "quorum" -> new QuorumScript(transcript);
                case "votequorum" -> new VotequorumScript(transcript);
                default -> throw new Difference(transcript.messages().get(0), "belongs to an unknown service");
            };
            service = script.service();
            session = service.connected(client);
        }

        void run() {
            List<Message> recorded = new ArrayList<>();
            for (Message message : transcript.messages()) {
                if (message.is("request")) {
                    fields(message);
                    request(message);
                } else if (message.is("event")) {
                    fields(message);
                    script.event(message);
                    recorded.add(message);
                }
            }
            for (Message event : recorded) {
                if (events == client.events().size()) {
                    throw new Difference(event, "is not sent by Carousel");
                }
                Difference.requireSameBytes(
                        event, client.events().get(events++), !EVENTS_WITHOUT_ERROR.contains(event.name()), Set.of());
            }
            if (client.events().size() - events > script.unreadEvents()) {
                throw new Difference(
                        transcript.messages().get(transcript.messages().size() - 1),
                        "is the last message, but Carousel sends "
                                + (client.events().size() - events) + " more events");
            }
            session.closed();
        }

        private void request(Message message) {
            script.expect(message);
            client.responses().clear();
            Layout layout = Layout.of(message.service(), message.name());
            ByteBuffer request =
                    layout.withOwnHandle(message.bytes(), ownHandles).order(ByteOrder.nativeOrder());
            int id = request.getInt(REQUEST_ID);
            int smallest = service.smallestRequestBytes(id);
            if (smallest == IpcService.UNKNOWN_REQUEST || smallest > request.limit()) {
                client.respond(IpcMessages.error(REFUSED_ID, CorosyncStatus.INVALID_PARAM));
            } else {
                try {
                    session.request(id, request);
                } catch (Difference e) {
                    throw e;
                } catch (RuntimeException e) {
                    throw new Difference(message, "makes Carousel close the connection: " + e);
                }
            }
            answered(message);
            checkServiceCall(message);
        }

        private void answered(Message message) {
            Message response = transcript.response(message);
            int expected = response == null ? 0 : 1;
            if (client.responses().size() != expected) {
                throw new Difference(
                        message,
                        "has " + expected + " responses in the recording, "
                                + client.responses().size() + " in Carousel");
            }
            if (response != null) {
                ByteBuffer own = client.responses().get(0);
                Difference.requireSameBytes(
                        response, own, !ANSWERED_WITHOUT_ERROR.contains(message.name()), script.liveFields());
                if (Difference.error(response) == Difference.OK) {
                    learnHandles(response, own);
                }
            }
        }

        /** Maps the daemon's handles to those of this server. */
        private void learnHandles(Message response, ByteBuffer own) {
            Layout layout = Layout.of(response.service(), response.name());
            Map<String, Object> ownFields = layout.read(own).all();
            fields(response).all().forEach((name, value) -> {
                if (layout.isHandle(name)) {
                    ownHandles.put((Long) value, (Long) Objects.requireNonNull(ownFields.get(name)));
                }
            });
        }

        /** Checks that the server decoded the request as the protocol reference specifies. */
        private void checkServiceCall(Message message) {
            Map<String, Object> callArguments = script.recordedCall().all();
            Map<String, Object> recorded = message.fields().all();
            if (callArguments.isEmpty()
                    && script.isGranted()
                    && script.receivedRequests().contains(message.name())) {
                throw new Difference(message, "does not cause a call to the node's service");
            }
            callArguments.forEach((name, value) -> {
                Object expected = recorded.get(name);
                if (expected != null) {
                    Difference.requireEqual(message, name, expected, value);
                }
            });
        }
    }
}
