package carousel.itests.embedding;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * Lets Karaf 4.4.10 run on Java 25. Its shell calls {@code Subject.getSubject}, which now always throws. The patch makes
 * that method return the subject of the latest login, which suffices because the tests have only the local console.
 */
final class SubjectPatch {
    private static final ClassDesc SUBJECT = ClassDesc.of("javax.security.auth.Subject");
    private static final String FIELD = "latestLogin";

    private SubjectPatch() {}

    /** Adds the classes to the jar with which Karaf's script already patches {@code java.base}. */
    static void addTo(Path karaf) throws IOException {
        try (DirectoryStream<Path> jars =
                        Files.newDirectoryStream(karaf.resolve("lib/endorsed"), "*.specs.locator-*.jar");
                FileSystem jar = FileSystems.newFileSystem(jars.iterator().next())) {
            write(
                    jar,
                    "Subject",
                    ClassTransform.endHandler(type -> type.withField(FIELD, SUBJECT, ClassFile.ACC_STATIC))
                            .andThen(replacing(
                                    "getSubject",
                                    (code, _) -> code.getstatic(SUBJECT, FIELD, SUBJECT)
                                            .areturn())));
            // Karaf creates a combiner for each login.
            write(jar, "SubjectDomainCombiner", replacing("<init>", (code, original) -> {
                code.aload(1).putstatic(SUBJECT, FIELD, SUBJECT);
                original.forEach(code);
            }));
        }
    }

    private static void write(FileSystem jar, String className, ClassTransform transform) throws IOException {
        String name = "/javax/security/auth/" + className + ".class";
        try (InputStream in = requireNonNull(Object.class.getResourceAsStream(name))) {
            Path file = jar.getPath(name);
            Files.createDirectories(file.getParent());
            ClassFile format = ClassFile.of();
            Files.write(file, format.transformClass(format.parse(in.readAllBytes()), transform));
        }
    }

    private static ClassTransform replacing(String methodName, BiConsumer<CodeBuilder, CodeModel> body) {
        return (type, element) -> {
            if (element instanceof MethodModel method && method.methodName().equalsString(methodName)) {
                type.withMethodBody(
                        method.methodName(),
                        method.methodType(),
                        method.flags().flagsMask(),
                        code -> body.accept(code, method.code().orElseThrow()));
            } else {
                type.with(element);
            }
        };
    }
}
