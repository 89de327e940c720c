package carousel.cluster.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredSectionTest {
    private static final String FILE =
            "sam {\napplication {\nname: db\nsingleton: yes\n}\napplication {\nname: agent\n}\n}\n";

    @TempDir
    Path directory;

    private static Revision revision(String text) throws IOException {
        return Revision.first(
                        ConfigText.parse(Bytes.of(text)),
                        new Bytes(new byte[Revision.KEY_BYTES]),
                        new ClusterMember(1, "key", ClusterMember.Role.VOTER),
                        5420)
                .with(new Origin(1, "n1", "root", "init"));
    }

    private RestoredSection saveAndLoad(Backup.@Nullable Modes modes) throws Exception {
        Path file = directory.resolve("backup");
        new Backup(new Origin(5000, "n1", "root", "backup"), revision(FILE), false, List.of(), modes).save(file, false);
        return new RestoredSection(Backup.load(file));
    }

    private static List<String> keys(Revision revision) {
        return revision.text().sections("restored").stream()
                .flatMap(section -> section.items().stream())
                .map(item -> item.key() + "=" + item.value())
                .toList();
    }

    @Test
    void keepsTheModesOfTheBackup() throws Exception {
        RestoredSection section = saveAndLoad(new Backup.Modes(List.of("a", "b"), List.of("c")));

        assertEquals(
                List.of("time=7000", "disabled_0=a", "disabled_1=b", "frozen_0=c"),
                keys(section.addTo(revision(FILE.strip()), 7000)));
    }

    @Test
    void backupWithoutModesDisablesEverySingleton() throws Exception {
        RestoredSection section = saveAndLoad(null);

        assertEquals(List.of("time=7000", "disabled_0=db"), keys(section.addTo(revision(FILE), 7000)));
        assertTrue(section.notices().get(0).contains("carousel cluster enable db"));
    }

    @Test
    void replacesTheSectionOfAnEarlierRestore() throws Exception {
        Revision first = saveAndLoad(null).addTo(revision(FILE), 6000);

        assertEquals(
                List.of("time=7000"),
                keys(saveAndLoad(new Backup.Modes(List.of(), List.of())).addTo(first, 7000)));
        assertEquals(revision(FILE), RestoredSection.removeFrom(first));
        assertEquals(revision(FILE).origin(), RestoredSection.removeFrom(first).origin());
    }

    @Test
    void reportsAClockThatIsBehindTheBackupAndDoesNotUseIt() throws Exception {
        RestoredSection section = saveAndLoad(null);

        assertTrue(section.clockProblem(5000).isEmpty());
        assertTrue(section.clockProblem(4999).isPresent());
        assertEquals("time=5000", keys(section.addTo(revision(FILE), 0)).get(0));
    }
}
