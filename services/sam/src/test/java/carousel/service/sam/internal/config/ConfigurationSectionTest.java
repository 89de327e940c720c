package carousel.service.sam.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigurationSectionTest {
    private static SamConfiguration read(boolean hasQuorum, Map<String, String> keys) {
        return ConfigurationSection.read(
                new TreeMap<>(keys), hasQuorum, (mainClass, classPath, options) -> List.of(mainClass));
    }

    @Test
    void validatesEachApplicationSeparately() {
        SamConfiguration configuration = read(
                false,
                Map.of(
                        "totem.version", "2",
                        "sam.application.0.name", "good",
                        "sam.application.0.command", "program",
                        "sam.application.1.name", "bad",
                        "sam.application.1.interval", "0",
                        "sam.application.2.command", "program",
                        "sam.application.10.name", "last",
                        "sam.application.10.class", "Main"));
        assertEquals(
                List.of("good", "last"),
                configuration.applications().stream()
                        .map(application -> application.name())
                        .toList());
        assertEquals(
                Map.of(
                        "bad",
                        "exactly one of the keys command, class and unit must be set",
                        "number 3",
                        "its name is \"\", expected 1 to 64 letters, digits, dots, dashes and underscores, starting with a letter or digit"),
                configuration.rejected());
    }

    @Test
    void rejectsDuplicateNames() {
        SamConfiguration configuration = read(
                true,
                Map.of(
                        "sam.application.0.name", "twin",
                        "sam.application.0.command", "one",
                        "sam.application.1.name", "twin",
                        "sam.application.1.command", "two"));
        assertEquals(List.of(), configuration.applications());
        assertEquals(Map.of("twin", "another application has the same name"), configuration.rejected());
    }

    @Test
    void rejectsQuorumWithoutProvider() {
        Map<String, String> keys = Map.of(
                "sam.application.0.name", "app",
                "sam.application.0.command", "program",
                "sam.application.0.quorum", "yes");
        assertEquals(1, read(true, keys).applications().size());
        assertEquals(
                Map.of(
                        "app",
                        "it requires quorum, but no quorum provider is configured; set quorum.provider to corosync_votequorum"),
                read(false, keys).rejected());
    }

    private static SamConfiguration readWith(String key) {
        return read(
                true,
                Map.of(
                        "sam.application.0.name",
                        "app",
                        "sam.application.0.command",
                        "true",
                        "sam.application.0." + key,
                        "yes"));
    }

    @Test
    void rejectsMisspeltKeysButNotOtherUnknownKeys() {
        assertEquals(
                Map.of("app", "its key singelton is unknown; correct it to singleton or remove it"),
                readWith("singelton").rejected());
        for (String key : List.of("usr", "USER", "qorum", "dir", "memory.max", "enviroment.HOME", "Environment.HOME")) {
            assertEquals(List.of(), readWith(key).applications(), key);
        }
        for (String key : List.of("description", "owner", "notes.usr", "environment.usr")) {
            assertEquals(Map.of(), readWith(key).rejected(), key);
        }
    }

    @Test
    void rejectsAMisspeltNameKeyUnderItsIntendedName() {
        SamConfiguration configuration =
                read(true, Map.of("sam.application.0.nmae", "web", "sam.application.0.command", "true"));
        assertEquals(Set.of("web"), configuration.rejected().keySet());
    }

    @Test
    void rejectsASingletonThatOnlyStartsASystemService() {
        for (String command :
                List.of("systemctl start nginx", "/usr/sbin/service nginx start", "/etc/init.d/x start")) {
            SamConfiguration configuration = read(
                    true,
                    Map.of(
                            "sam.application.0.name", "web",
                            "sam.application.0.singleton", "yes",
                            "sam.application.0.command", command));
            assertEquals(List.of(), configuration.applications(), command);
            assertEquals(Set.of("web"), configuration.rejected().keySet());
        }
    }
}
