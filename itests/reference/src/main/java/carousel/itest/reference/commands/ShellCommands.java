package carousel.itest.reference.commands;

import carousel.launcher.shell.BundleHelpTexts;
import carousel.text.command.CommandSyntax;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/** Finds the commands of the node's shell in the product's bundles, which are on the class path. */
final class ShellCommands {
    /** In a component description, one value is an attribute, and several values are the lines of the element. */
    private static final Pattern FUNCTIONS =
            Pattern.compile("name=\"osgi\\.command\\.function\"[^>]*?(?:value=\"|>)([^\"<]+)");

    enum Group {
        /** Commands that bundles of the distribution standard register. */
        STANDARD,
        /** Commands that other bundles register. */
        FULL,
        /** Built-in commands with a scope, such as log:tail. */
        SCOPED,
        /** Other built-in commands, such as grep. */
        FILTERS
    }

    private ShellCommands() {}

    /**
     * Returns the commands of each group, sorted by name.
     *
     * @throws IllegalStateException if a bundle registers a command that has no help text
     */
    static Map<Group, List<Help>> read(Path root) throws IOException {
        String standardBundles = Files.readString(root.resolve("launcher/distributions/standard/node.bndrun"));
        Map<Group, List<Help>> groups = new EnumMap<>(Group.class);
        Set<String> withoutHelp = new TreeSet<>();
        for (Path bundle : bundles()) {
            Set<String> registered = registeredCommands(bundle);
            boolean isStandard = standardBundles.contains("\t" + symbolicName(bundle) + ";version=");
            // The compiler copies a constant into every class that uses it.
            for (String text : Set.copyOf(BundleHelpTexts.read(bundle))) {
                String name = CommandSyntax.of(text).name();
                Group group = name.contains(":") ? Group.SCOPED : Group.FILTERS;
                if (registered.remove(name)) {
                    group = isStandard ? Group.STANDARD : Group.FULL;
                }
                groups.computeIfAbsent(group, key -> new ArrayList<>()).add(Help.parse(name, text));
            }
            withoutHelp.addAll(registered);
        }
        // A satellite's "cluster" has no section, because that of a ring member includes it.
        groups.values().forEach(commands -> commands.forEach(help -> withoutHelp.remove(help.name())));
        if (!withoutHelp.isEmpty()) {
            throw new IllegalStateException("The commands " + withoutHelp + " have no help text.");
        }
        groups.values().forEach(commands -> commands.sort(Comparator.comparing(Help::name)));
        return groups;
    }

    private static List<Path> bundles() {
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .map(Path::of)
                .filter(path -> String.valueOf(path.getFileName()).matches("carousel\\..*\\.jar"))
                .toList();
    }

    private static String symbolicName(Path bundle) {
        return String.valueOf(bundle.getFileName()).replaceFirst("-\\d.*", "");
    }

    private static Set<String> registeredCommands(Path bundle) throws IOException {
        Set<String> names = new TreeSet<>();
        try (JarFile jar = new JarFile(bundle.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().matches("OSGI-INF/.*\\.xml")) {
                    FUNCTIONS
                            .matcher(new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8))
                            .results()
                            .flatMap(match -> match.group(1).strip().lines())
                            .forEach(name -> names.add(name.strip()));
                }
            }
        }
        return names;
    }
}
