package carousel.itest.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the command with all vectors, modified vectors and usage errors. */
class VerifyMaglevCommandTest {
    private static final Path VECTORS = Path.of("../recordings/src/main/resources/maglev");

    @TempDir
    private Path directory;

    @Test
    void acceptsAllVectors() {
        Outcome outcome = Outcome.of(VerifyMaglevCommand.commandLine(), VECTORS.toString());
        assertEquals("", outcome.errors());
        assertEquals(List.of("4 files, 41 cases, 0 failed"), outcome.output());
        assertEquals(0, outcome.status());
    }

    @Test
    void acceptsAllVectorsInKernel() {
        Outcome outcome = Outcome.of(VerifyMaglevCommand.commandLine(), "--kernel", VECTORS.toString());
        assumeFalse(outcome.errors().contains("libbpf is not available"), outcome.errors());
        assumeFalse(outcome.errors().contains("The kernel rejected the XDP program"), outcome.errors());
        assertEquals("", outcome.errors());
        assertEquals(List.of("4 files, 41 cases, 0 failed"), outcome.output());
        assertEquals(0, outcome.status());
    }

    @Test
    void reportsDirectoryWithoutVectors() throws IOException {
        Files.writeString(directory.resolve("other.json"), "{\"format\": \"other\"}");
        Outcome outcome = Outcome.of(VerifyMaglevCommand.commandLine(), directory.toString());
        assertEquals(2, outcome.status());
        assertTrue(
                outcome.errors().contains(directory + ": the directory contains no load balancer vectors"),
                outcome.errors());
    }

    @Test
    void reportsPositionOfInvalidJson() throws IOException {
        Files.writeString(directory.resolve("broken.json"), "{\n \"cases\": [\n oops\n]}");
        Outcome outcome = Outcome.of(VerifyMaglevCommand.commandLine(), directory.toString());
        assertEquals(2, outcome.status());
        assertTrue(outcome.errors().contains("broken.json: line 3"), outcome.errors());
    }

    @ParameterizedTest
    @CsvSource({
        "flows, 04e6586fe4e287cd, 04e6586fe4e287ce, case 0: the hash is 04e6586fe4e287cd",
        "flows, f84099978912ca87, f84099978912ca88, case 0: the hash of addresses and protocol is",
        "flows, 63093, 63094, case 0: it does not belong to slot 63094 of 65537",
        "packets-gre, '\"outcome\": \"forward\"', '\"outcome\": \"drop:no_vip\"', 'case 0 (SYN 0): the outcome is '",
        "packets-gre, 4500004000000000402f65d40a6300010a4d000b00000800, 4500004000000000402f65d40a6300010a4d000c00000800,"
                + " 'case 0 (SYN 0): the packet is '",
        "tables, e4fc4d43fe, f4fc4d43fe, case 0 (six of equal weight): the digest is e4fc4d43fe"
    })
    void reportsDifferences(String file, String given, String changed, String expected) throws IOException {
        String json = Files.readString(VECTORS.resolve(file + ".json"));
        assertTrue(json.contains(given), "the file has no " + given);
        Files.writeString(directory.resolve(file + ".json"), json.replace(given, changed));
        Outcome outcome = Outcome.of(VerifyMaglevCommand.commandLine(), directory.toString());
        assertEquals(1, outcome.status());
        assertTrue(outcome.output().get(0).startsWith(file + ".json: " + expected), outcome.output()::toString);
    }
}
