package carousel.text.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/** Handles the user and the password in an HTTP URL, which the JDK's HTTP clients ignore. */
public final class UrlCredentials {
    private UrlCredentials() {}

    /** Returns the value of the header {@code Authorization}. A user without a password gets an empty password. */
    public static Optional<String> authorization(URI url) {
        String userInfo = url.getRawUserInfo();
        if (userInfo == null || userInfo.isEmpty()) {
            return Optional.empty();
        }
        byte[] pair = decode(userInfo.contains(":") ? userInfo : userInfo + ":");
        return Optional.of("Basic " + Base64.getEncoder().encodeToString(pair));
    }

    /** Returns the URL without its user and password, so that neither a proxy's log nor an exception has them. */
    public static URI strip(URI url) {
        String userInfo = url.getRawUserInfo();
        if (userInfo == null) {
            return url;
        }
        String prefix = url.getScheme() + "://";
        return URI.create(prefix + url.toString().substring(prefix.length() + userInfo.length() + 1));
    }

    /** Decodes to bytes, because {@link URI#getUserInfo} replaces escapes that are not UTF-8. */
    private static byte[] decode(String encoded) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        String[] parts = encoded.split("%", -1);
        bytes.writeBytes(parts[0].getBytes(UTF_8));
        for (int i = 1; i < parts.length; i++) {
            bytes.write(HexFormat.fromHexDigits(parts[i], 0, 2));
            bytes.writeBytes(parts[i].substring(2).getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }
}
