package carousel.launcher;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/**
 * Verifies bundle signatures made with jarsigner. A signer is trusted if a keystore contains its certificate or that of
 * a certificate authority in its chain. Certificates in the keystore are trusted whatever their dates, so that neither
 * their expiry nor a wrong clock keeps a node from starting. The others in a chain must be valid.
 *
 * <p>The framework property {@code carousel.signers} names the keystore, and {@code carousel.signers.password} gives
 * its password. {@code carousel.signers.of} selects the bundles that must be signed: {@code deployed} (those in the
 * deploy directory) or {@code all} (also those of the distribution).
 */
final class Signatures {
    static final String SIGNERS = "carousel.signers";
    static final String PASSWORD = "carousel.signers.password";
    static final String SCOPE = "carousel.signers.of";

    private static final int BUFFER_BYTES = 1 << 16;
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    private final Set<X509Certificate> trusted;
    private final boolean all;

    /** For each accepted jar that depends on a certificate outside the keystore, the one that expires first. */
    private final Map<Path, X509Certificate> dependencies = new ConcurrentHashMap<>();

    private Signatures(Set<X509Certificate> trusted, boolean all) {
        this.trusted = trusted;
        this.all = all;
    }

    /**
     * Reads the signature settings from the framework properties.
     *
     * @return null if no signatures are required
     * @throws NodeFailure if the settings or the keystore are unusable, so that no bundle runs unchecked
     */
    static @Nullable Signatures of(Map<String, String> properties) throws NodeFailure {
        String file = properties.get(SIGNERS);
        if (file == null || file.isBlank()) {
            return null;
        }
        String scope = properties.getOrDefault(SCOPE, "deployed").strip();
        if (!scope.equals("deployed") && !scope.equals("all")) {
            throw new NodeFailure(
                    NodeFailure.OTHER,
                    "etc/framework.properties: " + SCOPE + " must be \"deployed\" or \"all\", but is \"" + scope
                            + "\"");
        }
        try {
            KeyStore store = KeyStore.getInstance(
                    new File(file.strip()),
                    properties.getOrDefault(PASSWORD, "").strip().toCharArray());
            Set<X509Certificate> trusted = new HashSet<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                    trusted.add(certificate);
                }
            }
            if (trusted.isEmpty()) {
                throw new NodeFailure(NodeFailure.OTHER, "the keystore " + file + " contains no certificate");
            }
            return new Signatures(trusted, scope.equals("all"));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new NodeFailure(
                    NodeFailure.OTHER,
                    "the keystore " + file + " with the trusted bundle signers cannot be read: "
                            + (e instanceof IOException io ? NodeFailure.reason(io) : e.getMessage()));
        }
    }

    /**
     * Registers the check for hot deployment, which returns why a jar is rejected or an empty string, and the source
     * of the signers' expiry times.
     */
    static void register(BundleContext context, @Nullable Signatures signatures) {
        UnaryOperator<String> check = file -> {
            String problem = signatures == null ? null : signatures.problem(Path.of(file));
            return problem == null ? "" : problem;
        };
        context.registerService(
                UnaryOperator.class, check, FrameworkUtil.asDictionary(Map.of("carousel.check", "signature")));
        if (signatures != null) {
            Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>> source =
                    () -> CompletableFuture.completedFuture(signatures.expiries());
            String advice = "The node rejects such a bundle at its next start after that time. Sign the bundle again,"
                    + " or add that certificate to the keystore of " + SIGNERS + ".";
            context.registerService(
                    Supplier.class, source, FrameworkUtil.asDictionary(Map.of("carousel.certificates", advice)));
        }
    }

    /** Returns whether the distribution's own bundles must also be signed. */
    boolean all() {
        return all;
    }

    /** Returns why a jar is rejected, as a clause for an error message, or null if it is accepted. */
    @Nullable
    String problem(Path jar) {
        dependencies.keySet().removeIf(known -> known.equals(jar) || !Files.exists(known));
        List<X509Certificate> needed = new ArrayList<>();
        try (JarFile opened = new JarFile(jar.toFile(), true)) {
            boolean hasSignedEntry = false;
            byte[] buffer = new byte[BUFFER_BYTES];
            for (JarEntry entry : Collections.list(opened.entries())) {
                if (entry.isDirectory() || isSignatureFile(entry.getName())) {
                    continue;
                }
                readFully(opened, entry, buffer);
                CodeSigner[] signed = entry.getCodeSigners();
                if (signed == null) {
                    return hasSignedEntry ? "its " + entry.getName() + " is not signed" : "it is not signed";
                }
                if (Stream.of(signed).allMatch(signer -> distrust(signer) != null)) {
                    return "it is signed by " + name(signed[0]) + ", " + distrust(signed[0]);
                }
                hasSignedEntry = true;
                firstToExpire(signed).ifPresent(needed::add);
            }
            needed.stream().min(BY_EXPIRY).ifPresent(certificate -> dependencies.put(jar, certificate));
            return hasSignedEntry ? null : "it is empty";
        } catch (SecurityException e) {
            return "its signature is invalid (" + e.getMessage() + ")";
        } catch (IOException e) {
            return "it cannot be read (" + NodeFailure.reason(e) + ")";
        }
    }

    /** Returns the certificate with whose expiry the last of these signers loses its trust, if that can happen. */
    private Optional<X509Certificate> firstToExpire(CodeSigner[] signers) {
        List<Optional<X509Certificate>> limits = Stream.of(signers)
                .filter(signer -> distrust(signer) == null)
                .map(signer ->
                        certificatesOutsideKeystore(signer.getSignerCertPath().getCertificates()))
                .map(outside -> Objects.requireNonNull(outside).stream().min(BY_EXPIRY))
                .toList();
        return limits.contains(Optional.<X509Certificate>empty())
                ? Optional.empty()
                : limits.stream().flatMap(Optional::stream).max(BY_EXPIRY);
    }

    /** Returns the start and expiry of each certificate without which an accepted jar would be rejected. */
    Map<String, Map.Entry<Instant, Instant>> expiries() {
        Map<String, Map.Entry<Instant, Instant>> expiries = new HashMap<>();
        dependencies.forEach((jar, certificate) -> {
            if (Files.exists(jar)) {
                expiries.merge(
                        "\"" + certificate.getSubjectX500Principal().getName() + "\" of a bundle's signer",
                        Map.entry(
                                certificate.getNotBefore().toInstant(),
                                certificate.getNotAfter().toInstant()),
                        BinaryOperator.minBy(Map.Entry.comparingByValue()));
            }
        });
        return expiries;
    }

    private static void readFully(JarFile jar, JarEntry entry, byte[] buffer) throws IOException {
        try (InputStream content = jar.getInputStream(entry)) {
            while (content.read(buffer) >= 0) {
                // Reading the entry verifies its digest.
            }
        }
    }

    /** Returns why a signer is not trusted, as a relative clause, or null if it is. */
    private @Nullable String distrust(CodeSigner signer) {
        List<X509Certificate> outside =
                certificatesOutsideKeystore(signer.getSignerCertPath().getCertificates());
        if (outside == null) {
            return "which is not in the keystore of " + SIGNERS;
        }
        for (X509Certificate certificate : outside) {
            String subject =
                    "whose certificate " + certificate.getSubjectX500Principal().getName();
            try {
                certificate.checkValidity();
            } catch (CertificateExpiredException e) {
                return subject + " expired at " + certificate.getNotAfter().toInstant()
                        + "; sign it again, or add that certificate to the keystore";
            } catch (CertificateNotYetValidException e) {
                return subject + " is not valid before "
                        + certificate.getNotBefore().toInstant() + "; check the clock";
            }
        }
        return null;
    }

    /** Returns the part of a chain that leads to a certificate in the keystore, or null if it leads to none. */
    private @Nullable List<X509Certificate> certificatesOutsideKeystore(List<? extends Certificate> chain) {
        List<X509Certificate> outside = new ArrayList<>();
        for (Certificate each : chain) {
            if (!(each instanceof X509Certificate certificate)) {
                return null;
            }
            // Only a certificate authority can issue certificates.
            if (!outside.isEmpty()
                    && (certificate.getBasicConstraints() < 0
                            || !isSigned(outside.get(outside.size() - 1), certificate))) {
                return null;
            }
            if (trusted.contains(certificate)) {
                return outside;
            }
            outside.add(certificate);
            if (issuer(certificate) != null) {
                return outside;
            }
        }
        return null;
    }

    /** Returns the trusted authority that issued a certificate, or null. The jar need not include the authority. */
    private @Nullable X509Certificate issuer(X509Certificate certificate) {
        return trusted.stream()
                .filter(candidate -> candidate.getBasicConstraints() >= 0
                        && candidate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())
                        && isSigned(certificate, candidate))
                .findFirst()
                .orElse(null);
    }

    private static boolean isSigned(X509Certificate certificate, X509Certificate by) {
        try {
            certificate.verify(by.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false; // The authority has the issuer's name but did not sign this certificate.
        }
    }

    private static String name(CodeSigner signer) {
        return signer.getSignerCertPath().getCertificates().get(0) instanceof X509Certificate certificate
                ? certificate.getSubjectX500Principal().getName()
                : "an unknown signer";
    }

    /** Returns whether an entry is part of the signature itself, and therefore not signed. */
    private static boolean isSignatureFile(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        return upper.equals(JarFile.MANIFEST_NAME)
                || (upper.startsWith("META-INF/")
                        && upper.indexOf('/', "META-INF/".length()) < 0
                        && (upper.endsWith(".SF")
                                || upper.endsWith(".RSA")
                                || upper.endsWith(".DSA")
                                || upper.endsWith(".EC")
                                || upper.startsWith("META-INF/SIG-")));
    }
}
