package carousel.service.sam.internal.host;

import carousel.service.sam.internal.application.output.OutputFile;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files that the node has created for applications that no longer exist, apart from their last output.
 *
 * <p>The directory is also the default working directory. A file that an application has written there stays, because
 * a misspelt name in corosync.conf also removes an application.
 */
record RemovedApplications(Path directory, SystemdUnits units) {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    void deleteFilesExcept(Set<String> existing) {
        String[] names = directory.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            Path own = directory.resolve(name);
            if (!name.startsWith(".")
                    && !existing.contains(name)
                    && Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS)) {
                try {
                    new OutputFile(own.resolve(OutputFile.NAME)).keepOnlyLast();
                    // The directory makes a later start of the node look for what is left in systemd.
                    if (units.forget(name)) {
                        Files.delete(own);
                    }
                } catch (DirectoryNotEmptyException e) {
                    LOG.debug("The directory {} keeps the output or the data of a removed application", own);
                } catch (IOException e) {
                    LOG.warn("Cannot delete the files of the removed application {}: {}", name, e.toString());
                }
            }
        }
    }
}
