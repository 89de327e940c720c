package carousel.config.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ConfigurationException;
import carousel.api.internal.config.FailureDetection;
import carousel.api.os.FileErrors;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.MainFileSections;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.grammar.Release;
import carousel.config.internal.grammar.SectionDispatcher;
import carousel.config.internal.grammar.SectionHandler;
import carousel.config.internal.grammar.UidGidFileTop;
import carousel.config.internal.host.HostSystem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Parses corosync.conf and the files in {@code uidgid.d} into keys. */
final class FileParser {
    /** Far larger than any real configuration. The limit keeps a device file from filling the memory. */
    static final int MAX_FILE_BYTES = 16 << 20;

    /**
     * The comment with which {@code carousel cluster init} of 0.3.0 and 0.4.0 began its file. Fast times were the default
     * then, so these files have no key for them. Later releases write the key and another comment, and a managed
     * cluster gets both at its next change.
     */
    private static final String EARLIER_INIT_COMMENT =
            "# To change this file on all nodes, run \"carousel cluster edit\".";

    private final ConfigurationKeys keys = new ConfigurationKeys();
    private final Problems problems;
    private boolean isFromEarlierInit;

    private FileParser(Problems problems) {
        this.problems = problems;
    }

    /**
     * Parses a configuration. Errors are not thrown here but reported by {@link ParsedFile#problems}.
     *
     * @param authkey the key file when the configuration names none
     */
    static ParsedFile parse(Path file, HostSystem host, Path authkey, boolean isEmbedded) {
        FileParser parser = new FileParser(new Problems(file.toString()));
        boolean structureIntact = parser.parseAll(file, host);
        return new ParsedFile(file, parser.keys, parser.problems, structureIntact, authkey, isEmbedded);
    }

    /** Returns the keys of a configuration without the cluster key. It checks only their syntax. */
    static Map<String, String> keysOf(Path file, HostSystem host) throws ConfigurationException {
        FileParser parser = new FileParser(new Problems(file.toString()));
        parser.parseAll(file, host);
        parser.problems.throwIfAny();
        return parser.keys.published();
    }

    private boolean parseAll(Path file, HostSystem host) {
        boolean structureIntact = parse(file, all -> new MainFileSections(all, host).top());
        if (isFromEarlierInit && keys.text(FailureDetection.KEY) == null) {
            keys.replace(FailureDetection.KEY, CmapValue.of(FailureDetection.ADAPTIVE.value()));
        }
        for (Path extra : uidGidFiles(file)) {
            parse(extra, all -> new UidGidFileTop(all, host));
        }
        problems.acceptExtraSections(keys);
        problems.applyRelease(Release.of(keys));
        return structureIntact;
    }

    /** Parses one file. Returns false if a syntax error may have put keys into the wrong section. */
    private boolean parse(Path file, Function<ConfigurationKeys, SectionHandler> top) {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (IOException e) {
            problems.plain("Can't read file " + file + ": " + FileErrors.reason(e));
            return false;
        }
        if (content.length > MAX_FILE_BYTES) {
            problems.plain("Can't read file " + file + ": more than " + MAX_FILE_BYTES + " bytes");
            return false;
        }
        String name = file.toString();
        if (content.length == 0) {
            problems.note(name + ": the file is empty");
        }
        isFromEarlierInit = new String(content, StandardCharsets.ISO_8859_1).contains(EARLIER_INIT_COMMENT);
        return new SectionDispatcher(name, problems).parse(content, top.apply(keys));
    }

    private List<Path> uidGidFiles(Path file) {
        Path directory = file.resolveSibling("uidgid.d");
        List<Path> files = new ArrayList<>();
        if (!Files.isDirectory(directory)) {
            return files;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, Files::isRegularFile)) {
            entries.forEach(files::add);
        } catch (IOException | DirectoryIteratorException e) {
            problems.plain("Can't read directory " + directory + ": " + e.getMessage());
        }
        files.sort(null);
        return files;
    }
}
