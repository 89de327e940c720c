package carousel.text;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
    private static final Map<String, String> PROPERTIES = Map.of("home", "/opt/c", "which", "home", "empty", "");

    @TempDir
    Path directory;

    private Path file() {
        return directory.resolve("a.cfg");
    }

    private SettingsFile read(byte[] content) throws IOException {
        return read(content, "rw-r-----");
    }

    private SettingsFile read(byte[] content, String mode) throws IOException {
        Files.setPosixFilePermissions(Files.write(file(), content), PosixFilePermissions.fromString(mode));
        return SettingsFile.read(file(), PROPERTIES::get);
    }

    private SettingsFile read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static SettingsFile clean(Map<String, Object> values) {
        return new SettingsFile(values, List.of(), List.of());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls.password = hunter2",
                "dbPassword: \"hunter2\"",
                "db.pass hunter2",
                "webhook.secret = ${env:SECRET:-hunter2}",
                "api_key = ${own}\nown = hunter2",
                "snmp.community = hunter2",
                "snmp.authentication = hunter2",
                "snmp.privacy = hunter2",
                "url = postgres\\://shop\\:hunter2@db/shop",
                "url = jdbc:postgresql://db/shop?user=shop&password=hunter2",
                "webhook = https://hunter2@example.org/",
                "webhook = https://example.org/hook?token=hunter2",
                "webhook = https://example.org/services/hunter2hunter2hunter2"
            })
    void rejectsAPasswordThatAllUsersCanRead(String line) throws IOException {
        byte[] content = ("log = no\n" + line).getBytes(StandardCharsets.UTF_8);

        String message = assertThrows(IOException.class, () -> read(content, "rw-r--r--"))
                .toString();

        assertTrue(message.contains("all users can read its password in line 2; run \"chmod o-r " + file()), message);
        assertFalse(message.contains("hunter2"), message);
        assertEquals("no", read(content, "rw-r-----").values().get("log"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls.password =",
                "tls.password = \"${env:PASSWORD}\"",
                "url = postgres://shop:${env:PASSWORD}@db/shop",
                "webhook.secret = ${env:SECRET:-}",
                "snmp.community = public",
                "needs.password = false",
                "org.example.secret = 20",
                "bypass = everything",
                "key = administration.key",
                "password.file = /etc/shop/password",
                "carousel.signers.password = changeit",
                "webhook = https://alerts.example.org:8443/hooks/cluster"
            })
    void acceptsAReadableFileWithoutAPassword(String line) throws IOException {
        assertEquals(
                1,
                read(line.getBytes(StandardCharsets.UTF_8), "rw-r--r--")
                        .values()
                        .size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void byteOrderMarkAndLineEndingDoNotChangeTheValues(String ending) throws IOException {
        String text = String.join(ending, "# B\u00fcro", "secret = gr\u00fcne Wiese ", "", "list = a,\\", "  b", "");
        SettingsFile expected = clean(Map.of("secret", "gr\u00fcne Wiese", "list", "a,b"));
        assertEquals(expected, read(text));
        assertEquals(expected, read("\ufeff" + text));
    }

    @Test
    void rejectsFilesThatAreNotText() {
        assertUnreadable("not UTF-8", "a=1".getBytes(StandardCharsets.UTF_16LE));
        assertUnreadable("not UTF-8", "a=\u00fc".getBytes(StandardCharsets.ISO_8859_1));
        assertUnreadable("more than", new byte[SettingsFile.MAX_FILE_BYTES + 1]);
        assertUnreadable("XML", "<a>".getBytes(StandardCharsets.UTF_8));
    }

    private void assertUnreadable(String cause, byte[] content) {
        String message = assertThrows(IOException.class, () -> read(content)).toString();
        assertTrue(message.contains(cause), message);
    }

    static Stream<Arguments> unambiguousLines() {
        return Stream.of(
                arguments("a:x", "x"),
                arguments("  a   x y", "x y"),
                arguments("a\u00a0=\u00a0x\u00a0", "x"),
                arguments("a = = x", "= x"),
                arguments("a", ""),
                arguments("! comment \\\na=x#y", "x#y"),
                arguments("a=x\\ ", "x "),
                arguments("a=gr\\u00fcn", "gr\u00fcn"),
                arguments("a=c\\:\\\\d\\\\\\\\e\\\\", "c:\\d\\\\e\\"),
                arguments("a=x,\\\n# y,\\\n\n  z", "x,z"),
                arguments("a=\"x # \\\"y\\\"\\t\" ", "x # \"y\"\t"),
                arguments("a=\"/my dir/x\" \"y\"", "\"/my dir/x\" \"y\""),
                arguments("a=x\"y\"", "x\"y\""),
                arguments("a=[::1]:162", "[::1]:162"),
                arguments("a=${home}/x", "/opt/c/x"),
                arguments("a=\"${${which}}\"", "/opt/c"),
                arguments("a=${b}\nb=${home}", "/opt/c"),
                arguments("a=${home}\nhome=here", "here"),
                arguments("a=${none:-${home}} ${empty:-d} ${home:-d}", "/opt/c d /opt/c"),
                arguments("a=${home:+x}${none:+y}", "x"),
                arguments("a=\\${home} $\\\\{home\\\\} $\\\\{home}", "${home} ${home} ${home}"),
                arguments("a=$x ${y", "$x ${y"));
    }

    @ParameterizedTest
    @MethodSource("unambiguousLines")
    void readsAValueAloneAndNextToOtherKinds(String lines, String expected) throws IOException {
        for (String neighbour : List.of("", "z = plain\n", "z = \"quoted\"\n")) {
            SettingsFile settings = read(neighbour + lines);
            assertEquals(clean(settings.values()), settings);
            assertEquals(expected, settings.values().get("a"), neighbour);
        }
    }

    static Stream<Arguments> ambiguousLines() {
        return Stream.of(
                arguments("a=hush${hush}", "hush${hush}", true, "undefined"),
                arguments("a=hush${a}", "hush${a}", true, "refers to itself"),
                arguments("a=${env:hush_unset}", "", false, "not set"),
                arguments("a=https\\:\\/\\/hush\\@host", "https://hush@host", false, "before punctuation"),
                arguments("a=hush\\q\\user", "hush\\q\\user", false, "starts no known escape"),
                arguments("a=hush\\", "hush\\", false, "no next line"),
                arguments("a=hush\\\n\nb=2", "hush\\", false, "no next line"),
                arguments("a=hush\\\nb=2", "hushb=2", false, "next line"),
                arguments("a=hush\\new", "hush\new", false, "control character"),
                arguments("a=hush # note", "hush # note", false, "comment"),
                arguments("a='hush'", "'hush'", false, "quotes"),
                arguments("a=\u201chush\u201d", "\u201chush\u201d", false, "quotes"));
    }

    @ParameterizedTest
    @MethodSource("ambiguousLines")
    void reportsAnAmbiguousValueWithoutQuotingIt(String lines, String expected, boolean isError, String cause)
            throws IOException {
        SettingsFile settings = read("# first\n" + lines);
        assertEquals(expected, settings.values().get("a"));
        assertEquals(List.of(), isError ? settings.warnings() : settings.errors());
        List<String> messages = isError ? settings.errors() : settings.warnings();
        assertEquals(1, messages.size(), messages::toString);
        String message = messages.get(0);
        assertTrue(message.startsWith(file() + ":2: the value of a ") && message.contains(cause), message);
        assertFalse(message.contains("hush"), message);
    }

    @Test
    void readsEnvironmentVariables() throws IOException {
        assertEquals(System.getenv("PATH"), read("a=${env:PATH}").values().get("a"));
    }

    @Test
    void reportsRepeatedAndMissingKeys() throws IOException {
        SettingsFile settings = read("a=1\n=hush\na=2");
        assertEquals(Map.of("a", "2"), settings.values());
        assertEquals(List.of(file() + ":2: the line has no key and is ignored; write KEY = VALUE"), settings.errors());
        assertEquals(
                List.of(file() + ":3: the value of a overrides the value that an earlier line gives the same key;"
                        + " remove one of the two lines"),
                settings.warnings());
    }

    @Test
    void limitsTheGrowthOfValues() throws IOException {
        StringBuilder text = new StringBuilder("k0=" + "x".repeat(100_000) + "\n");
        for (int i = 1; i < 5; i++) {
            text.append("k" + i + "=" + ("${k" + (i - 1) + "}").repeat(2) + "\n");
        }
        List<String> errors = read(text.toString()).errors();
        assertTrue(errors.get(0).contains("k4 expands to more than"), errors::toString);
    }

    @Test
    void keepsTheTypedNotationOfFelix() throws IOException {
        Map<String, Object> values = read("""
                count = I"5"
                on = B"true"
                rate = F"1.5"
                names = [ "a", \\
                  "${home}", ]
                ports = i["1","2"]
                """).values();
        assertEquals(5, values.get("count"));
        assertEquals(true, values.get("on"));
        assertEquals(1.5f, values.get("rate"));
        assertArrayEquals(new String[] {"a", "/opt/c"}, (String[]) values.get("names"));
        assertArrayEquals(new int[] {1, 2}, (int[]) values.get("ports"));
        assertEquals(clean(Map.of("a", "[\"x\"]", "b", "1")), read("a=[\"x\"]\nb=1"));
    }

    @Test
    void acceptsEveryBooleanSpellingAndReportsOtherWords() {
        List<String> problems = new ArrayList<>();
        for (String word : List.of("true", "TRUE", "Yes", "on", "1")) {
            assertTrue(SettingsFile.flag(Map.of("a", word), "a", false, problems::add), word);
        }
        for (String word : List.of("false", "False", "NO", "off", "0")) {
            assertFalse(SettingsFile.flag(Map.of("a", word), "a", true, problems::add), word);
        }
        assertTrue(SettingsFile.flag(Map.of("a", ""), "a", true, problems::add));
        assertTrue(SettingsFile.flag(Map.of("a", "ture"), "a", true, problems::add));
        assertEquals(List.of("a is \"ture\", expected true or false"), problems);
    }

    @Test
    void doesNotQuoteAnUnknownKeyThatLooksLikeASecret() {
        List<String> known = List.of("webhook", "log");
        assertEquals(
                "the key \"webhook2\" is unknown; the keys are log, webhook",
                SettingsFile.unknownKey("webhook2", known));
        assertTrue(SettingsFile.unknownKey("http.prot", known).contains("http.prot"));
        assertTrue(SettingsFile.unknownKey("LOG", known).contains("LOG"));
        assertFalse(SettingsFile.unknownKey("xK9vR2mQ", known).contains("xK9"));
    }
}
