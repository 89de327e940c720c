package carousel.distributor;

import static carousel.distributor.FileTree.DIRECTORY_MODE;
import static carousel.distributor.FileTree.LINK_MODE;

import carousel.distributor.FileTree.File;
import carousel.distributor.FileTree.Item;
import carousel.distributor.FileTree.Link;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Writes reproducible tar archives whose files belong to root. */
final class TarArchive {
    private TarArchive() {}

    /**
     * Returns the archive, compressed with gzip.
     *
     * @param root the directory before each name, such as {@code ./}, or an empty string
     */
    static byte[] compressed(String root, Map<String, Item> items, Instant time) throws IOException {
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar =
                new TarArchiveOutputStream(new GZIPOutputStream(result), StandardCharsets.UTF_8.name())) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU); // dpkg supports GNU long names.
            if (!root.isEmpty()) {
                put(tar, new TarArchiveEntry(root), DIRECTORY_MODE, new byte[0], time);
            }
            for (Map.Entry<String, Item> item : items.entrySet()) {
                String name = root + item.getKey();
                if (item.getValue() instanceof File file) {
                    put(tar, new TarArchiveEntry(name), file.mode, file.content, time);
                } else if (item.getValue() instanceof Link link) {
                    TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
                    entry.setLinkName(link.target());
                    put(tar, entry, LINK_MODE, new byte[0], time);
                } else {
                    put(tar, new TarArchiveEntry(name + "/"), DIRECTORY_MODE, new byte[0], time);
                }
            }
        }
        return result.toByteArray();
    }

    private static void put(TarArchiveOutputStream tar, TarArchiveEntry entry, int mode, byte[] content, Instant time)
            throws IOException {
        entry.setIds(0, 0);
        entry.setNames("root", "root");
        entry.setMode(mode);
        entry.setModTime(Date.from(time));
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }
}
