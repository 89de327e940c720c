package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.notify.internal.NotifySettings.Manager;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotifySettingsTest {
    @Test
    void ignoresByteOrderMarkAndWhitespace() {
        NotifySettings settings = NotifySettings.of(Map.of(
                "\ufefflog", "False ",
                "snmp.managers", " traps.example, 10.0.0.1:1162 fd00::1 [fd00::2]:99",
                "webhook", "https://example.org/hook?a=b",
                "service.pid", "carousel.notify"));
        assertEquals(List.of(), settings.problems());
        assertFalse(settings.isLogged());
        assertEquals(
                List.of(
                        new Manager("traps.example", 162),
                        new Manager("10.0.0.1", 1162),
                        new Manager("fd00::1", 162),
                        new Manager("[fd00::2]", 99)),
                settings.snmp().managers());
        assertEquals(URI.create("https://example.org/hook?a=b"), settings.webhook());
        assertTrue(settings.hasTraps());
    }

    private static List<EventType> selected(NotifySettings settings, ReceiverKind receiver) {
        return Stream.of(EventType.values())
                .filter(type -> settings.selects(receiver, type))
                .toList();
    }

    @Test
    void eachReceiverSelectsEventTypes() {
        NotifySettings settings = NotifySettings.of(
                Map.of("events", "node, quorum", "webhook.events", "link application", "command.events", "link qorum"));
        assertEquals(List.of(EventType.NODE, EventType.QUORUM), selected(settings, ReceiverKind.LOG));
        assertEquals(List.of(EventType.LINK, EventType.APPLICATION), selected(settings, ReceiverKind.WEBHOOK));
        assertEquals(List.of(EventType.NODE, EventType.QUORUM), selected(settings, ReceiverKind.COMMAND));
        assertEquals(
                List.of("command.events is ignored because it has \"qorum\", expected node, quorum, link,"
                        + " application, fault, floating, singleton, problem"),
                settings.problems());

        NotifySettings defaults = NotifySettings.of(Map.of());
        assertEquals(List.of(EventType.values()), selected(defaults, ReceiverKind.COMMAND));
        assertEquals(List.of(EventType.NODE, EventType.QUORUM, EventType.LINK), selected(defaults, ReceiverKind.SNMP));
    }

    @Test
    void receiversOfNotifydGetOtherTypesOnlyIfTheirOwnKeyNamesThem() {
        NotifySettings settings = NotifySettings.of(
                Map.of("events", "node problem", "dbus.events", "singleton problem", "snmp.events", "link problem"));
        assertEquals(List.of(EventType.NODE), selected(settings, ReceiverKind.STDOUT));
        assertEquals(List.of(EventType.SINGLETON, EventType.PROBLEM), selected(settings, ReceiverKind.DBUS));
        assertEquals(List.of(EventType.LINK), selected(settings, ReceiverKind.SNMP));
    }

    @ParameterizedTest
    @CsvSource({
        "webhook, htps://ops:S3CRET@example.org/",
        "webhook, https://example.org/S3CRET x",
        "webhook, https://example.org:99999/S3CRET",
        "snmp.managers, S3CRET@example.org",
        "S3CRET, ''"
    })
    void problemDoesNotQuoteASecret(String key, String value) {
        List<String> problems = new NotifySettingsValidator().validate(Map.of(key, value), Path.of("etc"));
        assertEquals(1, problems.size(), problems::toString);
        assertFalse(problems.get(0).contains("S3CRET"), problems::toString);
    }

    @Test
    void usesOnlyTheFirst32Managers() {
        assertEquals(
                List.of(),
                NotifySettings.of(Map.of("snmp.managers", "a ".repeat(32))).problems());

        NotifySettings settings = NotifySettings.of(Map.of("snmp.managers", "a ".repeat(33)));
        assertEquals(1, settings.problems().size());
        assertEquals(32, settings.snmp().managers().size());
    }

    @Test
    void reportsInvalidSettingsAndAppliesTheRest() {
        NotifySettings settings = NotifySettings.of(Map.of(
                "log", "perhaps",
                "snmp.manager", "a",
                "snmp.managers", "a:b c",
                "snmp.user", "carousel",
                "snmp.privacy", "long enough",
                "webhook", "example.org"));
        assertEquals(5, settings.problems().size(), settings.problems()::toString);
        assertTrue(settings.isLogged());
        assertEquals(List.of(new Manager("c", 162)), settings.snmp().managers());
        assertFalse(settings.hasTraps(), "no receiver accepts traps from a user without passwords");
    }
}
