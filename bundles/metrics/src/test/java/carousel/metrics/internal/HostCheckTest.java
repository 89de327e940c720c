package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostCheckTest {
    private final HostCheck check = new HostCheck("node.example", List.of());

    private static Headers request(String host, String header, String value) {
        Headers headers = new Headers();
        headers.add("Host", host);
        headers.add(header, value);
        return headers;
    }

    private static Headers browser(String host) {
        return request(host, "Accept-Language", "en");
    }

    private static Headers prometheus(String host) {
        return request(host, "Accept-Encoding", "gzip");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost:9666", "LOCALHOST.", "127.0.0.1", "192.0.2.1:80", "[::1]:9666", "node.example:1"})
    void browserMayUseTheServersOwnNames(String host) {
        assertTrue(check.allows(browser(host), true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"other.example:9666", "localhost.other.example", "127.0.0.1.other.example"})
    void browserMayNotUseAForeignName(String host) {
        assertFalse(check.allows(browser(host), true));
        assertFalse(check.allows(browser(host), false));
    }

    @Test
    void scrapersKeepWorkingUnderAnAlias() {
        assertTrue(check.allows(prometheus("alias.example"), true));
        assertTrue(check.allows(request("alias.example", "User-Agent", "curl/8"), false));
        assertTrue(check.allows(new Headers(), true), "HTTP/1.0");
        assertFalse(check.allows(request("alias.example", "User-Agent", "Prometheus/3"), true), "a script can set it");
    }

    @Test
    void localScriptMayUseTheQualifiedMachineName() throws IOException {
        String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip() + ".example.org";
        assertTrue(check.allows(request(name, "User-Agent", "curl/8"), true));
        assertFalse(check.allows(browser(name), true));
    }

    @Test
    void configuredNamesApplyToEveryClient() {
        HostCheck strict = new HostCheck("0.0.0.0", List.of("alias.example"));
        assertTrue(strict.allows(browser("alias.example"), false));
        assertFalse(strict.allows(prometheus("other.example"), false));
        assertTrue(new HostCheck("0.0.0.0", List.of("*")).allows(browser("other.example"), true));
    }
}
