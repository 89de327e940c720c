package carousel.launcher.resident;

import java.net.InetAddress;
import java.security.NoSuchAlgorithmException;
import java.time.ZoneId;
import javax.crypto.Cipher;
import org.slf4j.LoggerFactory;

/** Makes the JDK read the files that it would otherwise read when a feature is first used, for example at a reload. */
final class JdkSettings {
    private JdkSettings() {}

    static void load() {
        var unusedRules = ZoneId.systemDefault().getRules(); // tzdb.dat and /etc/localtime
        var unusedAddress = InetAddress.getLoopbackAddress(); // libnet.so
        try {
            var unusedLength = Cipher.getMaxAllowedKeyLength("AES"); // java.security and the crypto policy
        } catch (NoSuchAlgorithmException | LinkageError e) {
            // The crypto provider reports this if the configuration needs it.
            LoggerFactory.getLogger("MAIN").debug("The JDK's crypto policy cannot be loaded", e);
        }
    }
}
