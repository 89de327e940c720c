package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects a parent and a satellite in memory, with files as common tools write them. */
class CertificateFilesTest {
    private static final String ADDRESS = "127.0.0.1";
    private static final List<String> ACCEPTED = List.of("authenticated", "authenticated");

    @TempDir
    Path directory;

    private final List<End> ends = new ArrayList<>();
    private Authority authority;
    private Map<String, String> parent;
    private Map<String, String> edge;
    private volatile Duration clockOffset = Duration.ZERO;

    private final class End implements LinkChannel.Listener {
        final EmbeddedChannel wire = new EmbeddedChannel();
        final LinkChannel link;
        volatile String state = "";

        End(Map<String, String> keys, LinkSecurity.Role role, String host) throws Exception {
            link = LinkChannel.of(
                    wire,
                    Authority.security(keys, role).newHandler(InetSocketAddress.createUnresolved(host, 1)),
                    1 << 20,
                    this,
                    () -> Instant.now().plus(clockOffset));
            wire.flush();
        }

        void sendTo(End peer) {
            wire.runPendingTasks();
            for (Object bytes = wire.readOutbound(); bytes != null; bytes = wire.readOutbound()) {
                if (peer.wire.isOpen()) {
                    peer.wire.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
                } else {
                    ReferenceCountUtil.release(bytes);
                }
            }
        }

        @Override
        public void authenticated(LinkChannel channel) {
            state = "authenticated";
        }

        @Override
        public void received(LinkChannel channel, Frame frame) {}

        @Override
        public void closed(LinkChannel channel, String reason) {
            state = reason;
        }
    }

    @BeforeEach
    void issue() throws Exception {
        authority = new Authority(directory, "ca");
        parent = authority.issue("parent", "clientAuth", ADDRESS);
        edge = authority.issue("edge", "serverAuth", ADDRESS);
    }

    @AfterEach
    void close() {
        for (End end : ends) {
            try {
                end.wire.finishAndReleaseAll();
            } catch (DecoderException _) {
                // The channel repeats the failure of its handshake.
            }
        }
    }

    /** Returns the states of the parent and the satellite after their handshake. */
    private List<String> connect(String host) throws Exception {
        End client = new End(parent, LinkSecurity.Role.PARENT, host);
        End server = new End(edge, LinkSecurity.Role.SATELLITE, host);
        ends.addAll(0, List.of(client, server));
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(1, TimeUnit.MILLISECONDS)
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    client.sendTo(server);
                    server.sendTo(client);
                    return !client.state.isEmpty() && !server.state.isEmpty();
                });
        return List.of(client.state, server.state);
    }

    private List<String> ownCertificates() throws Exception {
        return Authority.security(edge, LinkSecurity.Role.SATELLITE).expiries().stream()
                .map(expiry -> expiry.certificate().replace(directory + "/", ""))
                .toList();
    }

    /** Gives both ends the key that the commands write to the file {@code key}. */
    private void useKey(String commands) throws Exception {
        authority.run(commands + """

                for holder in parent edge; do
                    openssl req -x509 -key key -subj /CN=$holder -out $holder.pem -CA ca.pem -CAkey ca.key \\
                        -addext basicConstraints=CA:false -addext subjectAltName=IP:127.0.0.1
                    cp key $holder.key
                done""");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "openssl ecparam -name prime256v1 -genkey -out key",
                "openssl ecparam -name secp384r1 -genkey -noout -out key",
                "openssl ecparam -name secp521r1 -genkey -text -out key",
                "openssl genrsa -traditional -out key 2048",
                "openssl genrsa -out key 2048",
                "openssl genpkey -algorithm RSA-PSS -out key",
                "openssl genpkey -algorithm RSA-PSS -pkeyopt rsa_pss_keygen_md:sha256"
                        + " -pkeyopt rsa_pss_keygen_mgf1_md:sha256 -pkeyopt rsa_pss_keygen_saltlen:32 -out key",
                "openssl genpkey -algorithm ed25519 -out key",
                "openssl genpkey -algorithm ed448 -out key"
            })
    void acceptsTheKeysOfOpenssl(String command) throws Exception {
        useKey(command);
        authority.run("sed -i 's/$/\\r/' edge.key");
        assertEquals(ACCEPTED, connect(ADDRESS));
    }

    @Test
    void acceptsTheLabelThatCfsslGivesAnEd25519Key() throws Exception {
        useKey("openssl genpkey -algorithm ed25519 -out key");
        authority.run("sed -i 's/PRIVATE KEY/Ed25519 PRIVATE KEY/' edge.key");
        assertEquals(ACCEPTED, connect(ADDRESS));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "openssl pkey -in parent.key -aes128 -passout pass:word -out edge.key | the key is encrypted",
                "openssl ec -in parent.key -aes128 -passout pass:word -out edge.key | the key is encrypted",
                "openssl ec -in parent.key -out edge.key | does not belong to any certificate",
                "openssl genrsa -traditional -out edge.key 2048 | does not belong to any certificate",
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:secp256k1 -noenc -subj /CN=edge"
                        + " -keyout edge.key -out edge.pem | TLS 1.3 needs a key"
            })
    void namesTheFaultOfAKey(String command, String cause) throws Exception {
        authority.run(command);
        IOException rejection = assertThrows(IOException.class, this::ownCertificates);
        assertTrue(
                rejection.toString().contains("edge.key is unusable")
                        && rejection.toString().contains(cause),
                rejection::toString);
    }

    @Test
    void acceptsAChainInAnyOrderWithRepetitions() throws Exception {
        Authority middle = new Authority(directory, "middle");
        middle.submitTo(authority);
        middle.issue("edge", "serverAuth", ADDRESS);
        authority.run("cat ca.pem middle.pem edge.pem middle.pem edge.pem > all; mv all edge.pem");
        assertEquals(ACCEPTED, connect(ADDRESS));
        assertEquals(
                List.of("\"CN=edge\" in edge.pem", "\"CN=middle\" in edge.pem", "\"CN=ca\" in ca.pem"),
                ownCertificates());
    }

    @Test
    void ignoresExpiredCertificatesThatTheChainDoesNotNeed() throws Exception {
        Authority other = new Authority(directory, "other");
        authority.run("cp ca.pem valid-ca; cp edge.pem valid-edge");
        authority.reissue("edge", -9, -1);
        other.reissue("ca", -9, -1); // an earlier cross-signature
        other.reissue("other", -9, -1);
        authority.run("cat valid-edge edge.pem ca.pem other.pem > all; mv all edge.pem; mv valid-ca ca.pem");
        assertEquals(ACCEPTED, connect(ADDRESS));
        assertEquals(List.of("\"CN=edge\" in edge.pem", "\"CN=ca\" in ca.pem"), ownCertificates());
    }

    @Test
    void expiredAuthorityIsNotTrustedUnlessItWasIssuedAgain() throws Exception {
        authority.run("cp ca.pem valid");
        authority.reissue("ca", -9, -1);
        String rejection = connect(ADDRESS).getFirst();
        assertTrue(rejection.contains("the authority \"CN=ca\" in cafile expired at"), rejection);

        authority.run("cat ca.pem valid ca.pem > all; mv all ca.pem");
        assertEquals(ACCEPTED, connect(ADDRESS));
    }

    @Test
    void connectionEndsWithItsAuthorityAndIsOutdatedByANewIssue() throws Exception {
        authority.reissue("parent", -1, 90);
        authority.reissue("edge", -1, 90);
        assertEquals(ACCEPTED, connect(ADDRESS));
        End client = ends.getFirst();
        clockOffset = Duration.ofDays(31);
        String state = connect(ADDRESS).getFirst();
        assertTrue(state.startsWith("the certificate \"CN=ca\" in cafile expired at"), state);

        assertEquals(
                LinkSecurity.Standing.CURRENT,
                Authority.security(parent, LinkSecurity.Role.PARENT).standing(client.link));
        authority.reissue("ca", -1, 90);
        assertEquals(
                LinkSecurity.Standing.OUTDATED,
                Authority.security(parent, LinkSecurity.Role.PARENT).standing(client.link));
    }

    @ParameterizedTest
    @CsvSource({
        "Edge_1.example, edge_1.example, true",
        "*.example, edge_1.example, true",
        "edge_2.example, edge_1.example, false",
        "*.example, edge_1.rack.example, false",
        "edge-1.example, edge_1.example, false"
    })
    void checksAHostNameWithAnUnderscore(String certified, String host, boolean isAccepted) throws Exception {
        authority.issue("edge", "serverAuth", "DNS:" + certified);
        String state = connect(host).getFirst();
        assertTrue(state.contains(isAccepted ? "authenticated" : "No subject alternative DNS name"), state);
    }
}
