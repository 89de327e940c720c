package carousel.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "a = grün\r\n", "\ufffd"})
    void readsUtf8WithAndWithoutAByteOrderMark(String text) throws IOException {
        Path file = directory.resolve("a.cfg");
        assertEquals(text, TextFile.read(Files.writeString(file, text), 100));
        assertEquals(text, TextFile.read(Files.writeString(file, "\ufeff" + text), 100));
    }

    @ParameterizedTest
    @CsvSource({
        "ISO-8859-1, grün",
        "windows-1252, 5 €",
        "GBK, 集群",
        "UTF-16, a=1",
        "UTF-16LE, a=1",
        "UTF-16BE, a=1",
        "x-UTF-16LE-BOM, a=1",
        "UTF-32, a=1"
    })
    void rejectsOtherEncodingsAndNamesTheFile(String charset, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("a.cfg"), text, Charset.forName(charset));
        assertEquals(
                file + ": it is not UTF-8 text; save it as UTF-8",
                assertThrows(IOException.class, () -> TextFile.read(file, 100)).getMessage());
    }

    @Test
    void rejectsAFileAboveTheLimit() throws IOException {
        Path file = Files.writeString(directory.resolve("a.cfg"), "abc");
        assertEquals("abc", TextFile.read(file, 3));
        assertEquals(
                file + ": it has more than 2 bytes",
                assertThrows(IOException.class, () -> TextFile.read(file, 2)).getMessage());
    }
}
