package carousel.satellite.link.pem;

import java.net.Socket;
import java.security.KeyException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Provides a node's certificate chain and its key to TLS. Immutable. */
public final class OwnCertificate extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    private OwnCertificate(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = chain;
    }

    /**
     * Reads the contents of two PEM files. The certificates may be in any order, and those that the key does not need
     * are ignored.
     *
     * @throws CertificateException with a clause for the user if the certificates are unusable
     * @throws KeyException with a clause for the user if the key is unusable
     */
    public static OwnCertificate of(byte[] certificatePem, byte[] keyPem) throws CertificateException, KeyException {
        List<X509Certificate> certificates = Certificates.parse(certificatePem);
        byte[] encodedKey = PrivateKeys.parse(keyPem);
        List<X509Certificate> candidates = certificates.stream()
                .filter(certificate -> PrivateKeys.isSupported(certificate.getPublicKey()))
                .sorted(Certificates.BY_USEFULNESS.reversed())
                .toList();
        for (X509Certificate candidate : candidates) {
            PrivateKey key = PrivateKeys.decode(encodedKey, candidate.getPublicKey());
            if (key != null) {
                return new OwnCertificate(key, Certificates.chain(candidate, certificates, List.of()));
            }
        }
        throw new KeyException(
                candidates.size() == certificates.size()
                        ? "the key does not belong to any certificate in certfile"
                        : "TLS 1.3 needs a key for RSA, Ed25519, Ed448, or ECDSA with P-256, P-384 or P-521");
    }

    /** Returns the certificates that a peer checks if it trusts these authorities. */
    public List<X509Certificate> chainTo(List<X509Certificate> authorities) {
        return Certificates.chain(chain.getFirst(), chain, authorities);
    }

    private @Nullable String aliasFor(String... keyTypes) {
        return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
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
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
