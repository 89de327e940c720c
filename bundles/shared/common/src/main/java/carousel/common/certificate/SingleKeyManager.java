package carousel.common.certificate;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Provides one key and certificate to TLS. The JDK's key managers need a key store, which would spend 10,000 rounds of
 * password hashing on a key that is never stored.
 */
public final class SingleKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    interface Source {
        Credentials create() throws GeneralSecurityException;
    }

    private final Source source;
    private @Nullable Credentials credentials;

    public SingleKeyManager(byte[] clusterKey, String purpose) {
        this(() -> Credentials.generate(clusterKey, purpose));
    }

    SingleKeyManager(Source source) {
        this.source = source;
    }

    /** Creates the credentials on first use, which happens in a TLS handshake task outside the event loop. */
    private synchronized Credentials credentials() {
        if (credentials == null) {
            try {
                credentials = source.create();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("The JDK cannot create a TLS certificate: " + e.getMessage(), e);
            }
        }
        return credentials;
    }

    private @Nullable String aliasFor(String... keyTypes) {
        return Arrays.asList(keyTypes).contains(credentials().key().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasFor(keyType);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return aliasFor(keyType) == null ? null : new String[] {ALIAS};
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[] {credentials().certificate()};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return credentials().key();
    }
}
