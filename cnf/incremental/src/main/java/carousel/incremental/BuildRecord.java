package carousel.incremental;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The evidence that some outputs were built from some inputs. The first line of the file has the fingerprints of both,
 * so that it also shows outputs that plain Maven or an IDE has replaced. Each further line describes an artifact.
 */
record BuildRecord(Path file, String inputs, List<Path> outputs) {
    boolean isCurrent() throws IOException {
        return Files.exists(file)
                && Files.readString(file, StandardCharsets.ISO_8859_1).startsWith(fingerprints() + "\n");
    }

    List<String> artifacts() throws IOException {
        return Files.readAllLines(file).stream().skip(1).toList();
    }

    void write(Stream<String> artifacts) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.createDirectories(file.resolveSibling(""));
        Files.write(
                temporary, Stream.concat(Stream.of(fingerprints()), artifacts).toList());
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes the record and the outputs. Maven's plugins would keep the output of a deleted or older source. */
    void discard() throws IOException {
        Files.deleteIfExists(file);
        for (Path output : outputs) {
            ModuleFiles.delete(output);
        }
    }

    private String fingerprints() throws IOException {
        Fingerprint fingerprint = new Fingerprint();
        for (Path output : outputs) {
            fingerprint.add(output);
        }
        return inputs + " " + fingerprint;
    }
}
