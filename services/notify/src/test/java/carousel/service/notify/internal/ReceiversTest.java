package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.notify.internal.DeliveryException.Kind;
import carousel.service.notify.internal.NotifySettings.Manager;
import carousel.service.notify.internal.NotifySettings.SnmpUser;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snmp4j.CommandResponder;
import org.snmp4j.CommandResponderEvent;
import org.snmp4j.MessageDispatcherImpl;
import org.snmp4j.MessageException;
import org.snmp4j.PDU;
import org.snmp4j.Snmp;
import org.snmp4j.asn1.BER;
import org.snmp4j.asn1.BERInputStream;
import org.snmp4j.mp.MPv3;
import org.snmp4j.mp.StatusInformation;
import org.snmp4j.security.AuthHMAC192SHA256;
import org.snmp4j.security.PrivAES128;
import org.snmp4j.security.SecurityProtocols;
import org.snmp4j.security.USM;
import org.snmp4j.security.UsmUser;
import org.snmp4j.smi.Address;
import org.snmp4j.smi.OctetString;
import org.snmp4j.smi.UdpAddress;
import org.snmp4j.smi.VariableBinding;
import org.snmp4j.transport.DefaultUdpTransportMapping;

@Timeout(60)
class ReceiversTest {
    private static final LocalNode LOCAL = new LocalNode("one", 1);
    private static final Notification LEFT = new Notification(
            new ClusterEvent.Member(LOCAL, -1, "two.example", "10.77.0.2", false),
            Instant.parse("2026-01-02T03:04:05Z"),
            System.nanoTime(),
            7);
    private static final SnmpUser USER = new SnmpUser("carousel", "authentication", "privacy word");

    @TempDir
    Path directory;

    private static DeliveryException failure(NotificationReceiver receiver) {
        return assertThrows(DeliveryException.class, () -> receiver.send(LEFT));
    }

    private static HttpServer serve(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", handler);
        server.start();
        return server;
    }

    private static WebhookReceiver webhook(HttpServer server) {
        return new WebhookReceiver(
                URI.create("http://ops:p%40ss@127.0.0.1:" + server.getAddress().getPort() + "/TOKEN?a=%20"), "secret");
    }

    @Test
    void webhookHasTheEventItsSignatureAndCredentials() throws Exception {
        LinkedBlockingQueue<List<String>> posted = new LinkedBlockingQueue<>();
        HttpServer server = serve(exchange -> {
            posted.add(List.of(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    exchange.getRequestHeaders().getFirst(WebhookReceiver.SIGNATURE),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        try {
            webhook(server).send(LEFT);
            assertEquals(
                    List.of(
                            "POST /TOKEN?a=%20",
                            "Basic b3BzOnBAc3M=", // ops:p@ss
                            // printf BODY | openssl dgst -sha256 -hmac secret
                            "sha256=a4d9a1f5973d29fa3fe68b8daf39a8a35b62ad75e50085ef2e71acc3ec43282c",
                            "{\"event\": \"node\", \"state\": \"left\", \"local_name\": \"one\", \"local_node\": 1, \"node\": 4294967295, \"address\": \"10.77.0.2\", \"name\": \"two.example\", \"time\": \"2026-01-02T03:04:05.000Z\", \"sequence\": 7}"),
                    posted.poll(30, TimeUnit.SECONDS));
        } finally {
            server.stop(0);
        }
    }

    /** Status 0 stands for a connection that is closed without a response. */
    @ParameterizedTest
    @CsvSource({"302, REJECTED", "400, REJECTED", "408, UNAVAILABLE", "429, UNAVAILABLE", "503, FAILED", "0, FAILED"})
    void webhookClassifiesResponsesAndNeverNamesItsUrl(int status, Kind expected) throws Exception {
        HttpServer server = serve(exchange -> {
            if (status != 0) {
                exchange.sendResponseHeaders(status, -1);
            }
            exchange.close();
        });
        WebhookReceiver webhook = webhook(server);
        try {
            DeliveryException failure = failure(webhook);
            assertEquals(expected, failure.kind());
            assertFalse(failure.toString().matches(".*(TOKEN|ops|127).*"), failure::toString);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void webhookThatDoesNotListenIsUnavailable() throws Exception {
        HttpServer server = serve(exchange -> exchange.close());
        WebhookReceiver webhook = webhook(server);
        server.stop(0);
        assertEquals(Kind.UNAVAILABLE, failure(webhook).kind());
    }

    @Test
    void webhookDoesNotWaitForTheBodyOfTheResponse() throws Exception {
        HttpServer server = serve(exchange -> {
            exchange.sendResponseHeaders(200, 1000);
            exchange.getResponseBody().flush();
        });
        try {
            assertTimeoutPreemptively(
                    Duration.ofSeconds(30), () -> webhook(server).send(LEFT));
        } finally {
            server.stop(0);
        }
    }

    private CommandReceiver command(String script, Duration timeout) throws IOException {
        Path program =
                Files.writeString(directory.resolve("told"), "#!/bin/sh\ncd " + directory + "\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return new CommandReceiver(program.toString(), timeout);
    }

    @Test
    void passesLineAndFieldsToTheCommand() throws Exception {
        command(
                        "echo \"$1|$CAROUSEL_EVENT|$CAROUSEL_ADDRESS|$CAROUSEL_TIME|$CAROUSEL_SEQUENCE\" > out",
                        CommandReceiver.DEFAULT_TIMEOUT)
                .send(LEFT);
        assertEquals(
                "two.example[4294967295] ip:10.77.0.2 left|node|10.77.0.2|2026-01-02T03:04:05.000Z|7\n",
                Files.readString(directory.resolve("out")));
    }

    @Test
    void classifiesFailingHangingAndMissingCommands() throws Exception {
        DeliveryException failed = failure(command("exit 3", CommandReceiver.DEFAULT_TIMEOUT));
        assertEquals(Kind.FAILED, failed.kind());
        assertEquals("it exited with status 3", failed.getMessage());
        assertEquals(
                Kind.TIMED_OUT,
                failure(command("exec sleep 50", Duration.ofMillis(50))).kind());
        DeliveryException missing =
                failure(new CommandReceiver(directory + "/none --token S3CRET", CommandReceiver.DEFAULT_TIMEOUT));
        assertEquals(Kind.UNAVAILABLE, missing.kind());
        assertFalse(missing.toString().contains("S3CRET"), missing::toString);
    }

    private static SnmpReceiver snmp(int port, @Nullable SnmpUser user, boolean isInform) {
        Manager manager = new Manager("127.0.0.1", port);
        return new SnmpReceiver(
                LOCAL, manager, new NotifySettings.Snmp(List.of(manager), "public", user, isInform), () -> 1);
    }

    /** An inform counts as delivered only if the manager acknowledges it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trapHasTheObjectsOfTheMib(boolean isInform) throws Exception {
        LinkedBlockingQueue<PDU> received = new LinkedBlockingQueue<>();
        DefaultUdpTransportMapping transport =
                new DefaultUdpTransportMapping(new UdpAddress(InetAddress.getLoopbackAddress(), 0));
        int port;
        try (Snmp manager = new Snmp(transport)) {
            manager.addCommandResponder(new CommandResponder() {
                @Override
                public <A extends Address> void processPdu(CommandResponderEvent<A> event) {
                    received.add(event.getPDU());
                    answer(event, PDU.noError);
                }
            });
            manager.listen();
            port = transport.getListenAddress().getPort();
            try (SnmpReceiver receiver = snmp(port, null, isInform)) {
                receiver.send(LEFT);
                PDU trap = received.poll(30, TimeUnit.SECONDS);
                assertEquals(7, trap.getRequestID().getValue());
                assertEquals(
                        List.of(
                                "1.3.6.1.6.3.1.1.4.1.0 = 1.3.6.1.4.1.35488.0.1",
                                "1.3.6.1.4.1.35488.1.1 = two.example",
                                "1.3.6.1.4.1.35488.1.2 = 4294967295",
                                "1.3.6.1.4.1.35488.1.4 = 10.77.0.2",
                                "1.3.6.1.4.1.35488.1.3 = left"),
                        trap.getVariableBindings().stream()
                                .skip(1)
                                .map(VariableBinding::toString)
                                .toList());
            }
        }
        try (SnmpReceiver receiver = snmp(port, null, true)) {
            assertEquals(Kind.UNAVAILABLE, failure(receiver).kind());
        }
    }

    /** The manager knows the engine id and the user. The passwords are never sent. */
    @Test
    void version3TrapUsesTheConfiguredUser() throws Exception {
        LinkedBlockingQueue<PDU> received = new LinkedBlockingQueue<>();
        SecurityProtocols protocols = new SecurityProtocols(SecurityProtocols.SecurityProtocolSet.maxCompatibility);
        USM usm = new USM(protocols, new OctetString(EngineId.of("manager")), 1);
        OctetString name = new OctetString("carousel");
        usm.addUser(new UsmUser(
                name,
                AuthHMAC192SHA256.ID,
                new OctetString("authentication"),
                PrivAES128.ID,
                new OctetString("privacy word")));
        MessageDispatcherImpl dispatcher = new MessageDispatcherImpl();
        dispatcher.addMessageProcessingModel(new MPv3(usm));
        DefaultUdpTransportMapping transport =
                new DefaultUdpTransportMapping(new UdpAddress(InetAddress.getLoopbackAddress(), 0));
        try (Snmp manager = new Snmp(dispatcher, transport)) {
            manager.addCommandResponder(new CommandResponder() {
                @Override
                public <A extends Address> void processPdu(CommandResponderEvent<A> event) {
                    received.add(event.getPDU());
                }
            });
            manager.listen();
            int port = transport.getListenAddress().getPort();
            try (SnmpReceiver receiver = snmp(port, USER, false)) {
                receiver.send(LEFT);
                PDU trap = received.poll(20, TimeUnit.SECONDS);
                assertEquals(
                        "1.3.6.1.4.1.35488.1.3 = left",
                        trap.getVariableBindings().get(5).toString());
            }
        }
    }

    @Test
    void informIsAcknowledgedOnlyByAResponseWithoutError() throws Exception {
        AtomicInteger errorStatus = new AtomicInteger(PDU.genErr);
        SecurityProtocols protocols = new SecurityProtocols(SecurityProtocols.SecurityProtocolSet.maxCompatibility);
        USM usm = new USM(protocols, new OctetString(EngineId.of("manager")), 1);
        MessageDispatcherImpl dispatcher = new MessageDispatcherImpl();
        dispatcher.addMessageProcessingModel(new MPv3(usm));
        DefaultUdpTransportMapping transport =
                new DefaultUdpTransportMapping(new UdpAddress(InetAddress.getLoopbackAddress(), 0));
        try (Snmp manager = new Snmp(dispatcher, transport)) {
            manager.addCommandResponder(new CommandResponder() {
                @Override
                public <A extends Address> void processPdu(CommandResponderEvent<A> event) {
                    answer(event, errorStatus.get());
                }
            });
            manager.listen();
            try (SnmpReceiver receiver = snmp(transport.getListenAddress().getPort(), USER, true)) {
                usm.addUser(new UsmUser(
                        new OctetString(USER.name()),
                        AuthHMAC192SHA256.ID,
                        new OctetString(USER.authentication()),
                        PrivAES128.ID,
                        new OctetString(USER.privacy())));
                Kind kind;
                do { // on a busy machine, deriving the keys can take longer than the timeout
                    kind = failure(receiver).kind();
                } while (kind == Kind.UNAVAILABLE);
                assertEquals(Kind.FAILED, kind);
                errorStatus.set(PDU.tooBig);
                assertEquals(Kind.REJECTED, failure(receiver).kind());
                errorStatus.set(PDU.noError);
                receiver.send(LEFT);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 0x7fff, 0x8000, 0xffff, 29_982_951, Integer.MAX_VALUE - 1})
    void messageIdIsNeverNegative(int boots) throws Exception {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(20_000);
            Manager manager = new Manager(socket.getLocalAddress().getHostAddress(), socket.getLocalPort());
            NotifySettings.Snmp settings = new NotifySettings.Snmp(List.of(manager), "public", USER, false);
            try (SnmpReceiver receiver = new SnmpReceiver(LOCAL, manager, settings, () -> boots)) {
                receiver.send(LEFT);
            }
            DatagramPacket packet = new DatagramPacket(new byte[2000], 2000);
            socket.receive(packet);

            BERInputStream message = new BERInputStream(ByteBuffer.wrap(packet.getData()));
            BER.MutableByte type = new BER.MutableByte();
            BER.decodeHeader(message, type);
            assertEquals(3, BER.decodeInteger(message, type), "version");
            BER.decodeHeader(message, type);
            int messageId = BER.decodeInteger(message, type);
            assertTrue(messageId >= 0, "message id " + messageId);
        }
    }

    @Test
    void engineBootsRiseWhenTheClockIsSetBack() {
        Path file = directory.resolve(EngineBoots.FILE_NAME);
        EngineBoots first = new EngineBoots(file, InstantSource.fixed(Instant.ofEpochSecond(6000)));
        assertEquals(101, first.getAsInt(), "above the minutes that version 0.2.0 sent");
        assertEquals(101, first.getAsInt(), "the same for every manager");
        assertEquals(102, new EngineBoots(file, InstantSource.fixed(Instant.EPOCH)).getAsInt());
        assertEquals(103, new EngineBoots(file, InstantSource.fixed(Instant.EPOCH)).getAsInt());
    }

    private static <A extends Address> void answer(CommandResponderEvent<A> event, int errorStatus) {
        PDU request = event.getPDU();
        if (request.getType() != PDU.INFORM) {
            return;
        }
        PDU response = (PDU) request.clone();
        response.setErrorStatus(errorStatus);
        response.setType(PDU.RESPONSE);
        try {
            event.getMessageDispatcher()
                    .returnResponsePdu(
                            event.getMessageProcessingModel(),
                            event.getSecurityModel(),
                            event.getSecurityName(),
                            event.getSecurityLevel(),
                            response,
                            event.getMaxSizeResponsePDU(),
                            event.getStateReference(),
                            new StatusInformation());
        } catch (MessageException e) {
            throw new AssertionError(e);
        }
    }
}
