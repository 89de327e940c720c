package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Persists the catalogue, and each jar under its digest, in a directory. Files are written under a temporary name and
 * renamed when complete.
 */
final class CatalogueStore {
    /** The chunk size for jar transfers. It is small so that other groups' messages can pass between chunks. */
    static final int CHUNK_BYTES = 128 * 1024;

    private final Path directory;
    private final Path catalogue;

    CatalogueStore(Path directory) {
        this.directory = directory;
        this.catalogue = directory.resolve("catalogue");
    }

    /** Creates the directory if necessary, and reads the catalogue. */
    List<CatalogueEntry> open() throws AdministrationException {
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            throw unusable(e);
        }
        if (Files.notExists(catalogue)) {
            return List.of();
        }
        try (InputStream file = Files.newInputStream(catalogue);
                InputStream content = new GZIPInputStream(file)) {
            return PeerFields.decodeAll(ByteBuffer.wrap(content.readAllBytes()), CatalogueEntry::read);
        } catch (IOException | IllegalArgumentException | BufferUnderflowException e) {
            throw new AdministrationException(catalogue + " cannot be read (" + FileErrors.reason(e)
                    + "); delete the file, and the node fetches the catalogue from the other nodes");
        }
    }

    void save(List<CatalogueEntry> entries) throws AdministrationException {
        try {
            // The file is compressed only because gzip adds a checksum.
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (OutputStream content = new GZIPOutputStream(compressed)) {
                content.write(PeerFields.array(CatalogueEntry.encode(entries)));
            }
            AtomicFiles.writeDurable(catalogue, compressed.toByteArray());
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    Path jar(String digest) {
        if (!digest.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("not a digest: " + digest);
        }
        return directory.resolve(digest + ".jar");
    }

    /** Returns whether the jar exists and matches its digest. */
    boolean has(String digest) {
        try {
            return BundleFile.digest(Files.readAllBytes(jar(digest))).equals(digest);
        } catch (IOException e) {
            return false;
        }
    }

    ByteBuffer readChunk(String digest, int offset) throws AdministrationException {
        try (InputStream jar = Files.newInputStream(jar(digest))) {
            jar.skipNBytes(offset);
            return ByteBuffer.wrap(jar.readNBytes(CHUNK_BYTES));
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    void saveJar(String digest, byte[] content) throws AdministrationException {
        if (!BundleFile.digest(content).equals(digest)) {
            throw new AdministrationException("the received jar does not match its checksum");
        }
        try {
            AtomicFiles.writeDurable(jar(digest), content);
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /** Deletes all jars except those of the given bundles, including partial jars left by a full disk or a crash. */
    void retain(List<Deployed> bundles) throws AdministrationException {
        List<Path> wanted = bundles.stream().map(bundle -> jar(bundle.digest())).toList();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{jar,jar.tmp,jar.part}")) {
            for (Path file : files) {
                if (!wanted.contains(file)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private AdministrationException unusable(IOException failure) {
        return new AdministrationException(directory + " cannot be used: " + FileErrors.reason(failure));
    }
}
