package carousel.launcher.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.text.ShellFrame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialogueTest {
    private static final String CONTENT = "Z\u00fcrich: 1\r\n";

    @TempDir
    Path home;

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    private Dialogue withEditor(String editor) {
        return new Dialogue(null, Map.of("HOME", home.toString(), "EDITOR", editor));
    }

    private ShellFrame edit(Dialogue dialogue) throws IOException {
        return dialogue.respond(new ShellFrame(ShellFrame.EDIT, ISO_8859_1.encode(CONTENT)), errors);
    }

    private List<Path> leftovers() throws IOException {
        try (Stream<Path> files = Files.list(home)) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @CsvSource({"y,Y", "' YES ',Y", "'',N", "yes but,N", "n,N"})
    void agreesOnlyToYes(String answer, char response) throws IOException {
        Dialogue dialogue = new Dialogue(prompt -> answer, Map.of());
        assertEquals(
                response,
                dialogue.respond(ShellFrame.ofText(ShellFrame.CONFIRM, "Sure?"), errors)
                        .type());
    }

    @Test
    void returnsTheEditedBytesAndLeavesNoFile() throws IOException {
        Dialogue dialogue = withEditor("sed -i.bak 's/: 1/: 2/'");
        assertEquals(
                CONTENT.replace('1', '2'),
                ISO_8859_1.decode(edit(dialogue).payload()).toString());
        dialogue.finish(true, errors);
        assertEquals(List.of(), leftovers());
    }

    @Test
    void keepsAnEditThatWasNotAppliedInAPrivateDirectory() throws IOException {
        Dialogue dialogue = withEditor("sed -i s/1/2/");
        edit(dialogue);
        dialogue.finish(false, errors);
        Path directory = leftovers().get(0);
        assertEquals("Your edit is kept in " + directory.resolve("corosync.conf") + ".\n", errors.toString(UTF_8));
        assertEquals(PosixFilePermissions.fromString("rwx------"), Files.getPosixFilePermissions(directory));
    }

    @ParameterizedTest
    @CsvSource({"false,exited with status 1", "rm,has removed", "'',EDITOR is not set"})
    void declinesIfTheEditorFails(String editor, String reason) throws IOException {
        Dialogue dialogue = withEditor(editor);
        assertEquals(ShellFrame.DECLINE, edit(dialogue).type());
        dialogue.finish(false, errors);
        assertTrue(errors.toString(UTF_8).contains(reason), errors.toString(UTF_8));
        assertEquals(List.of(), leftovers());
    }
}
