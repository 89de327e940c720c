package carousel.itest.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the command with all recorded exchanges, corrupted recordings and usage errors. */
class VerifyIpcCommandTest {
    private static final Path RECORDINGS = Path.of("../recordings/src/main/resources/ipc");

    @TempDir
    private Path directory;

    @Test
    void acceptsAllRecordings() {
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), RECORDINGS.toString());
        assertEquals("", outcome.errors());
        assertEquals(List.of("23 files, 1086 messages, 0 failed"), outcome.output());
        assertEquals(0, outcome.status());
    }

    /** Replaces an ASCII name by one with as many bytes: "älph", Latin-1 "café!", and the device "€". */
    @ParameterizedTest
    @CsvSource({
        "cmapctl-prefix-nodelist, 616c706861, c3a46c7068",
        "api-cmap, 68656c6c6f, c3a46c7068",
        "api-cmap, 68656c6c6f, 636166e921",
        "api-votequorum, 646576, e282ac"
    })
    void measuresNonAsciiStringsInBytes(String file, String ascii, String replacement) throws IOException {
        String json = Files.readString(RECORDINGS.resolve(file + ".json"));
        assertTrue(json.contains(ascii), "the recording has no " + ascii);
        Files.writeString(directory.resolve(file + ".json"), json.replace(ascii, replacement));
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), directory.toString());
        assertEquals(0, outcome.status(), outcome::toString);
    }

    /** The recorded counter is 0, and the recording omits trailing zeros. */
    @ParameterizedTest
    @CsvSource({"06000000000000002a, 0", "05000000000000002a, 1"})
    void comparesTheTypeOfACounterButNotItsValue(String typeAndValue, int status) throws IOException {
        String header = "0200000000000000280200000000000001000000000000000400000000000000";
        String json = Files.readString(RECORDINGS.resolve("api-cmap.json"));
        assertTrue(json.contains(header + "06\""), "the recording has no counter");
        Files.writeString(
                directory.resolve("api-cmap.json"), json.replace(header + "06\"", header + typeAndValue + "\""));
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), directory.toString());
        assertEquals(status, outcome.status(), outcome::toString);
    }

    @Test
    void reportsMissingDirectory() {
        Outcome outcome = Outcome.of(
                VerifyIpcCommand.commandLine(), directory.resolve("nowhere").toString());
        assertEquals(2, outcome.status());
        assertTrue(outcome.errors().contains("nowhere: no such directory"), outcome.errors());
    }

    @Test
    void reportsDirectoryWithoutRecordings() throws IOException {
        Files.copy(RECORDINGS.resolve("structs.json"), directory.resolve("structs.json"));
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), directory.toString());
        assertEquals(2, outcome.status());
        assertTrue(
                outcome.errors().contains(directory + ": the directory contains no IPC recordings"), outcome.errors());
    }

    @Test
    void reportsPositionOfInvalidJson() throws IOException {
        Files.writeString(directory.resolve("broken.json"), "{\n \"records\": [\n oops\n]}");
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), directory.toString());
        assertEquals(2, outcome.status());
        assertTrue(outcome.errors().contains("broken.json: line 3, column"), outcome.errors());
    }

    @Test
    void reportsRecordWithInvalidBytes() throws IOException {
        Files.writeString(directory.resolve("odd.json"), "{\"records\": [{\"msg\": \"REQ_GET\", \"hex\": \"0g\"}]}");
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), directory.toString());
        assertEquals(2, outcome.status());
        assertTrue(outcome.errors().contains("odd.json: record 0: "), outcome.errors());
    }

    /** What differs is named with its record and field: answers, an event, and the id of what begins a connection. */
    @ParameterizedTest
    @CsvSource({
        "api-quorum-v1, 040000000000000018000000000000000100000000000000, 040000000000000018000000000000000700000000000000, "
                + "(quorum RES_MODEL_GETTYPE): error is 1 in the recording",
        "api-quorum-v1, 00000000fd7f000020000000c061b9de01000000000000000100000000000000,"
                + " 00000000fd7f000020000000c061b9de01000000000000000700000000000000,"
                + " (quorum RES_GETQUORATE): quorate is 7 in the recording",
        "events-votequorum-two-nodes,"
                + " 03000000000000004000000000000000010000000000000001000000000000000100000000000000020000000000000002000000010000000100000001000000,"
                + " 03000000000000004000000000000000010000000000000001000000000000000200000000000000020000000000000002000000010000000100000001000000,"
                + " (votequorum RES_QUORUM_NOTIFICATION): ",
        "events-cpg-two-nodes, ffffffff0000000018000000, fdffffff0000000018000000,"
                + " is rejected by Carousel: its first message has the id -3"
    })
    void reportsDifferences(String file, String recorded, String changed, String expected) throws IOException {
        String json = Files.readString(RECORDINGS.resolve(file + ".json"));
        assertTrue(json.contains(recorded), "the recording has no " + recorded);
        Files.writeString(directory.resolve(file + ".json"), json.replace(recorded, changed));
        Outcome outcome = Outcome.of(VerifyIpcCommand.commandLine(), directory.toString());
        assertEquals(1, outcome.status());
        assertTrue(outcome.output().get(0).startsWith(file + ".json: record "), outcome.output()::toString);
        assertTrue(outcome.output().get(0).contains(expected), outcome.output()::toString);
    }
}
