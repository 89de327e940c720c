package carousel.itest.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command with all libknet recordings and with usage errors. */
class VerifyKnetCommandTest {
    @TempDir
    private Path directory;

    @Test
    void acceptsAllRecordings() throws IOException {
        long files;
        try (Stream<Path> recordings = Files.list(Run.RECORDINGS)) {
            files = recordings.count();
        }
        Run run = Run.of(Run.RECORDINGS.toString());
        assertEquals(1, run.output().size(), () -> String.join(System.lineSeparator(), run.output()));
        assertTrue(run.output().get(0).matches(files + " files, [0-9]{4} packets, 0 failed"), run.output()::toString);
        assertEquals(0, run.status());
    }

    @Test
    void reportsMissingDirectory() {
        Run run = Run.of(directory.resolve("nowhere").toString());
        assertEquals(2, run.status());
        assertTrue(run.errors().contains("nowhere: no such directory"), run.errors());
        assertEquals(List.of(), run.output());
    }

    @Test
    void reportsEmptyDirectory() {
        Run run = Run.of(directory.toString());
        assertEquals(2, run.status());
        assertTrue(run.errors().contains(directory + ": the directory contains no *.json files"), run.errors());
    }

    @Test
    void reportsPositionOfInvalidJson() throws IOException {
        Files.writeString(directory.resolve("broken.json"), "{\n \"format\": \"knet-vector-1\",\n oops\n}");
        Run run = Run.of(directory.toString());
        assertEquals(2, run.status());
        assertTrue(run.errors().contains("broken.json: line 3, column"), run.errors());
    }

    @Test
    void reportsUnknownFormat() throws IOException {
        Files.writeString(directory.resolve("other.json"), "{\"format\": \"something\"}");
        Run run = Run.of(directory.toString());
        assertEquals(2, run.status());
        assertTrue(run.errors().contains("other.json: \"format\" is not knet-vector-1"), run.errors());
    }

    @Test
    void requiresDirectoryArgument() {
        Run run = Run.of();
        assertEquals(2, run.status());
        assertTrue(run.errors().contains("DIR"), run.errors());
    }
}
