package carousel.launcher.shell;

import carousel.text.command.CommandSyntax;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Reads the help texts of the commands from a distribution's bundles. A help text is a constant, so this needs no node
 * and loads no class.
 */
final class CommandDefinitions {
    private static final String COMMAND_API = "org.apache.felix.service.command";

    /** The package of grep, sort and their like, which are of use only inside the node's shell. */
    private static final String FILTERS = "carousel/shell/internal/filter/";

    /** Every distribution has this class, but only a satellite uses it, instead of the real command "cluster". */
    private static final String SATELLITE_STATUS = "carousel/shell/internal/view/SatelliteStatusCommand.class";

    private CommandDefinitions() {}

    /** Returns the syntax of each command, by its name. */
    static SortedMap<String, CommandSyntax> read(Path bundles) throws IOException {
        SortedMap<String, CommandSyntax> commands = new TreeMap<>();
        for (String name : Files.readAllLines(bundles.resolve("LIST"))) {
            if (name.startsWith("carousel.") && Files.exists(bundles.resolve(name))) {
                for (String help : helpTexts(bundles.resolve(name), false)) {
                    CommandSyntax syntax = CommandSyntax.of(help);
                    commands.put(syntax.name(), syntax);
                }
            }
        }
        return commands;
    }

    /** Returns the help texts in a bundle, optionally with those of the filters. */
    static List<String> helpTexts(Path bundle, boolean withFilters) throws IOException {
        List<String> texts = new ArrayList<>();
        try (JarFile jar = new JarFile(bundle.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            if (manifest == null
                    || !String.valueOf(manifest.getMainAttributes().getValue("Import-Package"))
                            .contains(COMMAND_API)) {
                return texts;
            }
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".class")
                        && !entry.getName().equals(SATELLITE_STATUS)
                        && (withFilters || !entry.getName().startsWith(FILTERS))) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        strings(in.readAllBytes()).stream()
                                .filter(text -> text.contains("\nUsage:\n") && CommandSyntax.isHelp(text))
                                .forEach(texts::add);
                    }
                }
            }
        }
        return texts;
    }

    /** Returns the strings of a class file's constant pool (Java Virtual Machine Specification, 4.4). */
    private static List<String> strings(byte[] classFile) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        in.skipNBytes(8); // the magic number and the version
        List<String> strings = new ArrayList<>();
        int remainingSlots = in.readUnsignedShort() - 1;
        while (remainingSlots > 0) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> strings.add(in.readUTF());
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> in.skipNBytes(8);
                default -> throw new IOException("a class file has the unknown constant type " + tag);
            }
            remainingSlots -= tag == 5 || tag == 6 ? 2 : 1;
        }
        return strings;
    }
}
