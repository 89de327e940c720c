package carousel.satellite.link;

import carousel.api.os.FileErrors;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** TLS by certificates of an authority, for satellites that are not to have the key of the ring. */
final class Certificates {
    private static final String OWN = "satellites.certfile";
    private static final String KEY = "satellites.keyfile";
    private static final String AUTHORITY = "satellites.cafile";
    private static final int MAX_FILE_BYTES = 1 << 20;

    private Certificates() {}

    /** Whether the keys of a configuration ask for them. */
    static boolean areWanted(Map<String, String> keys) {
        return Stream.of(OWN, KEY, AUTHORITY).anyMatch(keys::containsKey);
    }

    /**
     * Reads the files that the keys name.
     *
     * @throws IOException when one is missing or of no use, with a sentence
     */
    static SslContext context(Map<String, String> keys, LinkSecurity.Role role) throws IOException {
        InputStream own = read(keys, OWN);
        InputStream key = read(keys, KEY);
        InputStream authority = read(keys, AUTHORITY);
        try {
            SslContextBuilder builder = switch (role) {
                // The certificate has to name the address that was called: no satellite passes for another.
                case PARENT ->
                    SslContextBuilder.forClient().keyManager(own, key).endpointIdentificationAlgorithm("HTTPS");
                case SATELLITE -> SslContextBuilder.forServer(own, key).clientAuth(ClientAuth.REQUIRE);
            };
            return builder.trustManager(authority)
                    .sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3")
                    .build();
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "Expected certificates in " + keys.get(OWN) + " and " + keys.get(AUTHORITY)
                            + ", and a key of PKCS #8 without a password in " + keys.get(KEY)
                            + ", all as PEM in ASCII: " + e.getMessage(),
                    e);
        }
    }

    private static InputStream read(Map<String, String> keys, String name) throws IOException {
        String file = keys.get(name);
        if (file == null) {
            throw new IOException(name + " is missing: certfile, keyfile and cafile go together.");
        }
        byte[] content;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            content = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (IOException e) {
            throw new IOException(name + " " + file + " cannot be read (" + FileErrors.reason(e) + ").", e);
        }
        if (content.length > MAX_FILE_BYTES) {
            throw new IOException(name + " " + file + " is longer than " + MAX_FILE_BYTES + " bytes.");
        }
        return new ByteArrayInputStream(content);
    }
}
