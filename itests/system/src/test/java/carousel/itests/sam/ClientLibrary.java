package carousel.itests.sam;

import carousel.itests.fixture.NamespaceRing;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/** The library that a node puts on the class path of supervised Java applications. */
final class ClientLibrary {
    private static final String NAME = "carousel-sam-client.jar";

    private ClientLibrary() {}

    /** Copies the library from the sam bundle into a directory, and returns the copy. */
    static Path copyTo(Path directory) throws IOException {
        try (FileSystem bundle = FileSystems.newFileSystem(NamespaceRing.jar("carousel.service.sam"))) {
            return Files.copy(bundle.getPath(NAME), directory.resolve(NAME));
        }
    }
}
