package carousel.itests.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The JVM silently ignores a compile command or a property that names nothing, for example after a rename. */
class JvmOptionsIT {
    private static final Path HOME = Path.of(System.getProperty("full.dir"));
    private static final Pattern COMPILE_COMMAND = Pattern.compile("^-XX:CompileCommand=\\w+,(.*)", Pattern.MULTILINE);
    private static final Pattern LIBRARY_PROPERTY =
            Pattern.compile("^-D((?:io\\.netty|jna)\\.[^=]+)", Pattern.MULTILINE);

    private static final Set<String> CLASSES = new HashSet<>();

    @BeforeAll
    static void listClasses() throws IOException {
        List<String> files = new ArrayList<>();
        try (ModuleReader jdk =
                ModuleFinder.ofSystem().find("java.base").orElseThrow().open()) {
            files.addAll(jdk.list().toList());
        }
        for (Path bundle : files("bundles", "*.jar")) {
            try (ZipFile jar = new ZipFile(bundle.toFile())) {
                jar.stream().forEach(entry -> files.add(entry.getName()));
            }
        }
        files.stream()
                .filter(name -> name.endsWith(".class"))
                .forEach(name -> CLASSES.add(name.replace(".class", "").replace('/', '.')));
    }

    private static List<Path> files(String directory, String glob) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(HOME.resolve(directory), glob)) {
            stream.forEach(files::add);
        }
        return files;
    }

    private static List<String> namesInOptions(Pattern option) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : files("defaults", "*.options")) {
            for (MatchResult match :
                    option.matcher(Files.readString(file)).results().toList()) {
                names.add(match.group(1));
            }
        }
        assertFalse(names.isEmpty(), () -> "No option matches " + option);
        return names;
    }

    /** Accepts {@code PREFIX*::*}, {@code CLASS::*} and {@code CLASS_OF_THE_JDK::METHOD}, with an optional value. */
    private static boolean exists(String pattern) {
        String[] parts = pattern.split("::|,", -1);
        String type = parts[0];
        if (parts[1].equals("*")) {
            return type.endsWith("*")
                    ? CLASSES.stream().anyMatch(name -> name.startsWith(type.replace("*", "")))
                    : CLASSES.contains(type);
        }
        try {
            return Arrays.stream(Class.forName(type, false, null).getDeclaredMethods())
                    .anyMatch(method -> method.getName().equals(parts[1]));
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    @Test
    void compileCommandsNameExistingCode() throws IOException {
        assertEquals(
                List.of(),
                namesInOptions(COMPILE_COMMAND).stream()
                        .filter(pattern -> !exists(pattern))
                        .toList());
    }

    @Test
    void noticesCodeThatDoesNotExist() {
        assertTrue(exists("java.lang.String::length,0.1"));
        for (String pattern : List.of("java.lang.String::size", "java.lang.Strin::*", "carousel.token.*::*,0.1")) {
            assertFalse(exists(pattern), pattern);
        }
    }

    @Test
    void librariesReadTheirProperties() throws IOException {
        Set<String> unread = new HashSet<>(namesInOptions(LIBRARY_PROPERTY));
        for (Path bundle : files("bundles", "{netty,jna}-*.jar")) {
            try (ZipFile jar = new ZipFile(bundle.toFile())) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    unread.removeIf(new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1)::contains);
                }
            }
        }
        assertEquals(Set.of(), unread);
    }
}
