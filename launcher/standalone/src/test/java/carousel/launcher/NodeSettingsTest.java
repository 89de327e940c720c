package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSettingsTest {
    @TempDir
    Path home;

    private Path state;

    @BeforeEach
    void distribution() throws Exception {
        state = Files.createDirectory(home.resolve("instance"));
        Files.createDirectories(home.resolve("defaults/earlier"));
        Files.createDirectory(home.resolve("etc"));
        Files.writeString(
                home.resolve("defaults/framework.properties"),
                "watched=${carousel.deploy}\ntemporary=${carousel.state}/tmp\n");
        Files.writeString(home.resolve("defaults/corosync.conf"), "name: ${carousel.node}\n");
    }

    private NodeSettings settings(@Nullable Path configuration, @Nullable String nodeName) {
        return new NodeSettings(home, home.resolve("etc"), home.resolve("deploy"), state, configuration, nodeName);
    }

    @Test
    void substitutesDirectoriesInFrameworkProperties() throws Exception {
        Map<String, String> properties = settings(Path.of("/c"), null).frameworkProperties();
        assertEquals(home + "/deploy", properties.get("watched"));
        assertEquals(state + "/tmp", properties.get("temporary"));
        assertEquals(state + "/cache", properties.get("org.osgi.framework.storage"));
    }

    @Test
    void passesGivenConfigurationWithoutNodeName() throws Exception {
        Map<String, String> properties = settings(Path.of("/c"), null).frameworkProperties();
        assertEquals("/c", properties.get("carousel.conf"));
        assertFalse(properties.containsKey("carousel.node"));
    }

    @Test
    void defaultConfigurationGetsTheNodesName() throws Exception {
        Map<String, String> properties = settings(null, "alone").frameworkProperties();
        assertEquals("alone", properties.get("carousel.node"));
        assertEquals("name: alone\n", Files.readString(Path.of(properties.get("carousel.conf"))));
    }

    @Test
    void keepsEncodingOfUserConfiguration() throws Exception {
        Files.write(
                home.resolve("etc/corosync.conf"),
                "# B\u00fcro\nname: ${carousel.node}".getBytes(StandardCharsets.ISO_8859_1));
        String filled = settings(null, "n\u00f6de").frameworkProperties().get("carousel.conf");
        byte[] name = "n\u00f6de".getBytes(StandardCharsets.UTF_8);
        assertEquals(
                "# B\u00fcro\nname: " + new String(name, StandardCharsets.ISO_8859_1),
                Files.readString(Path.of(String.valueOf(filled)), StandardCharsets.ISO_8859_1));
    }

    @Test
    void userPropertiesOverrideDefaultsByKey() throws Exception {
        Files.writeString(home.resolve("etc/framework.properties"), "temporary=/elsewhere\nmore=${carousel.etc}/x\n");
        Map<String, String> properties = settings(null, null).frameworkProperties();
        assertEquals(home + "/deploy", properties.get("watched"));
        assertEquals("/elsewhere", properties.get("temporary"));
        assertEquals(home + "/etc/x", properties.get("more"));
    }

    @Test
    void onlyTheUsersOwnPollIntervalOverridesTheDefault() throws Exception {
        Path defaults = Path.of("../distributions/common/defaults");
        String installed = Files.readString(defaults.resolve("earlier/framework.properties"));
        Files.writeString(
                Files.createDirectories(home.resolve("defaults/earlier")).resolve("framework.properties"), installed);
        Files.writeString(
                home.resolve("defaults/framework.properties"),
                Files.readString(defaults.resolve("framework.properties")));

        assertEquals("3000", pollIntervalWith(installed));
        assertEquals("500", pollIntervalWith("felix.fileinstall.poll=500"));
        assertNull(pollIntervalWith("felix.fileinstall.poll=0"));
    }

    private @Nullable String pollIntervalWith(String usersFile) throws Exception {
        Files.writeString(home.resolve("etc/framework.properties"), usersFile);
        return settings(null, null).frameworkProperties().get("felix.fileinstall.poll");
    }

    /** A byte-order mark must not hide the first key, which could be the one that requires signatures. */
    @Test
    void settingsAreReadAsEditorsSaveThem() throws Exception {
        Path file = home.resolve("etc/framework.properties");
        String text = "office=B\u00fcro\r\nmore=2\r\n";
        Files.writeString(file, "\ufeff" + text);
        assertEquals("B\u00fcro", settings(null, null).frameworkProperties().get("office"));
        Files.writeString(file, text, StandardCharsets.ISO_8859_1);
        NodeFailure failure =
                assertThrows(NodeFailure.class, () -> settings(null, null).frameworkProperties());
        assertEquals(
                "the settings in " + file + " cannot be read: it is not UTF-8 text; save it as UTF-8",
                failure.getMessage());
    }

    @Test
    void propertiesFollowTheRulesOfAllSettingsFiles() throws Exception {
        Files.writeString(
                home.resolve("etc/framework.properties"),
                "signers = \"${carousel.etc}/s.p12\" \nescaped = ${env:NOT_SET_HERE:-a\\\\b}\n");
        Map<String, String> properties = settings(null, null).frameworkProperties();
        assertEquals(home + "/etc/s.p12", properties.get("signers"));
        assertEquals("a\\b", properties.get("escaped"));
    }

    /** Earlier versions installed their defaults into etc, and an upgrade leaves them there. */
    @Test
    void ignoresUnchangedDefaultsOfEarlierVersion() throws Exception {
        Files.writeString(home.resolve("defaults/earlier/framework.properties"), "watched=/old\ntemporary=/old\n");
        Files.writeString(home.resolve("etc/framework.properties"), "watched=/old\ntemporary=/mine\n");
        Files.writeString(home.resolve("defaults/earlier/corosync.conf"), "old\n");
        Files.writeString(home.resolve("etc/corosync.conf"), "old\n");
        Map<String, String> properties = settings(null, "alone").frameworkProperties();
        assertEquals(home + "/deploy", properties.get("watched"));
        assertEquals("/mine", properties.get("temporary"));
        assertEquals("name: alone\n", Files.readString(state.resolve("corosync.conf")));
        Files.writeString(home.resolve("etc/corosync.conf"), "mine\n");
        settings(null, "alone").frameworkProperties();
        assertEquals("mine\n", Files.readString(state.resolve("corosync.conf")));
    }

    @Test
    void reportsMissingDefaultFile() throws Exception {
        Files.delete(home.resolve("defaults/framework.properties"));
        NodeSettings settings = settings(null, null);
        NodeFailure failure = assertThrows(NodeFailure.class, settings::frameworkProperties);
        assertTrue(failure.toString().contains("framework.properties"), failure::toString);
    }
}
