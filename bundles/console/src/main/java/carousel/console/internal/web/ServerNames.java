package carousel.console.internal.web;

import carousel.api.internal.CertificateValidity;
import carousel.api.internal.config.AddressText;
import carousel.api.os.FileErrors;
import carousel.console.internal.support.ConsoleException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names under which the console is served.
 *
 * @param certified the host names and IP addresses in the server's certificate, in lower case; empty without TLS
 * @param validity the dates of the certificate of its chain that expires first; null without TLS
 */
public record ServerNames(
        boolean hasTls, List<String> certified, @Nullable CertificateValidity validity) {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[[0:]+1]");
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[^]]*]");
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([\\w.*-]+)(?=,|$)");

    /** The types of subject alternative names (RFC 5280, 4.2.1.6). */
    private static final List<Integer> DNS_NAME_AND_IP_ADDRESS = List.of(2, 7);

    /** Reads the names from the settings. Throws a {@link ConsoleException} if the keystore cannot be used. */
    public static ServerNames of(ConsoleSettings settings) {
        Path keystore = settings.keystore();
        if (keystore == null) {
            return new ServerNames(false, List.of(), null);
        }
        List<String> names = new ArrayList<>();
        List<CertificateValidity> expiries = new ArrayList<>();
        try (InputStream file = Files.newInputStream(keystore)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(file, settings.keystorePassword().toCharArray());
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                    for (Certificate each : store.getCertificateChain(alias)) {
                        expiries.add(CertificateValidity.of((X509Certificate) each));
                    }
                    names.addAll(namesIn(certificate));
                }
            }
        } catch (IOException | GeneralSecurityException e) {
            throw ConsoleSettings.invalid(
                    "tls.keystore " + keystore + " cannot be read as PKCS #12: " + FileErrors.reason(e));
        }
        if (expiries.isEmpty()) {
            throw ConsoleSettings.invalid("tls.keystore " + keystore + " has no private key");
        }
        return new ServerNames(
                true,
                names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
                Collections.min(expiries, Comparator.comparing(CertificateValidity::expiry)));
    }

    private static List<String> namesIn(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = new ArrayList<>();
        Collection<List<?>> alternatives =
                Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        for (List<?> alternative : alternatives) {
            if (alternative.get(0) instanceof Integer type && DNS_NAME_AND_IP_ADDRESS.contains(type)) {
                String name = String.valueOf(alternative.get(1));
                names.add(name.contains(":") ? "[" + name + "]" : name);
            }
        }
        COMMON_NAME
                .matcher(certificate.getSubjectX500Principal().getName())
                .results()
                .forEach(result -> names.add(result.group(1)));
        return names;
    }

    /**
     * Returns whether a {@code Host} header names this server. Any other name may be that of a web page that attempts
     * DNS rebinding.
     */
    boolean allows(String hostHeader) {
        String host = hostHeader.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
        return LOOPBACK.matcher(host).matches()
                || (hasTls && IP_ADDRESS.matcher(host).matches())
                || certified.contains(host)
                || certified.contains(host.replaceFirst("^[^.]+\\.", "*."));
    }

    /**
     * Returns the host for the console's URL: the first name in the certificate that leads to the server, or else the
     * server's address.
     *
     * @param resolver returns the addresses of a name, and none if it is unknown
     */
    String hostForUrl(InetAddress listenAddress, Function<String, List<InetAddress>> resolver) {
        for (String name : certified) {
            List<InetAddress> addresses = name.contains("*") ? List.of() : resolver.apply(name);
            if (listenAddress.isAnyLocalAddress() ? !addresses.isEmpty() : addresses.contains(listenAddress)) {
                return name;
            }
        }
        return hostOf(listenAddress);
    }

    static List<InetAddress> resolve(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    static String hostOf(InetAddress address) {
        if (address.isAnyLocalAddress()) {
            return "localhost";
        }
        return address instanceof Inet6Address ? "[" + AddressText.of(address) + "]" : address.getHostAddress();
    }
}
