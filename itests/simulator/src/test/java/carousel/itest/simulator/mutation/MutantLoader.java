package carousel.itest.simulator.mutation;

import carousel.api.internal.totem.TotemFactory;
import carousel.api.quorum.Quorum;
import carousel.api.service.ClusterService;
import carousel.itest.simulator.VoteCounter;
import carousel.service.quorum.internal.QuorumComponent;
import carousel.totem.internal.SequenceStart;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.io.StringWriter;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** A bundle with one class changed. Its classes are loaded apart from those of the simulator. */
final class MutantLoader extends URLClassLoader {
    private final String changedPackage;

    private MutantLoader(Class<?> component, Path changed) throws MalformedURLException {
        super(
                new URL[] {
                    changed.toUri().toURL(),
                    component.getProtectionDomain().getCodeSource().getLocation()
                },
                MutantLoader.class.getClassLoader());
        changedPackage = component.getPackageName() + ".";
    }

    /** Compiles a mistake in the protocol into the folder. */
    static MutantLoader ofTotem(Mutation mutation, Path directory) throws IOException {
        return of(mutation, TotemComponent.class, "bundles/totem", directory);
    }

    /** Compiles a mistake in the counting of votes into the folder. */
    static MutantLoader ofQuorum(Mutation mutation, Path directory) throws IOException {
        return of(mutation, QuorumComponent.class, "services/quorum", directory);
    }

    private static MutantLoader of(Mutation mutation, Class<?> component, String module, Path directory)
            throws IOException {
        compile(mutation, module, directory);
        return new MutantLoader(component, directory);
    }

    /** Compiles a mistake in a class of a module into the directory. */
    static void compile(Mutation mutation, String module, Path directory) throws IOException {
        String source = Files.readString(findSource(module, mutation.file()));
        for (Mutation.Edit edit : mutation.edits()) {
            source = replace(source, edit);
        }
        compile(mutation.file(), source, directory);
    }

    private static Path findSource(String module, String className) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
            return files.filter(file -> file.endsWith(className + ".java"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(module + " has no class " + className));
        }
    }

    private static String replace(String source, Mutation.Edit edit) {
        String[] pieces = edit.from().strip().split("\\s+", -1);
        StringBuilder pattern = new StringBuilder();
        for (String piece : pieces) {
            pattern.append(pattern.length() == 0 ? "" : "\\s+").append(Pattern.quote(piece));
        }
        Matcher matcher = Pattern.compile(pattern.toString()).matcher(source);
        if (!matcher.find()) {
            throw new AssertionError("the source no longer contains the text to replace: " + edit.from());
        }
        String changed = source.substring(0, matcher.start()) + edit.to() + source.substring(matcher.end());
        if (matcher.find()) {
            throw new AssertionError("the text to replace occurs twice: " + edit.from());
        }
        return changed;
    }

    private static void compile(String name, String source, Path directory) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        JavaFileObject file =
                new SimpleJavaFileObject(URI.create("string:///" + name + ".java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                        return source;
                    }
                };
        StringWriter messages = new StringWriter();
        List<String> options = List.of(
                "-d",
                directory.toString(),
                "-proc:none",
                "-nowarn",
                "-classpath",
                System.getProperty("java.class.path"));
        if (!compiler.getTask(messages, null, null, options, null, List.of(file))
                .call()) {
            throw new AssertionError("the changed source does not compile: " + messages);
        }
    }

    /** A factory of members with the mistake. */
    TotemFactory factory(SequenceStart start) throws ReflectiveOperationException {
        Class<?> startClass = loadClass(SequenceStart.class.getName());
        Object mutantStart =
                startClass.getConstructor(int.class, int.class).newInstance(start.tokenSeq(), start.messageSeq());
        return (TotemFactory) loadClass(TotemComponent.class.getName())
                .getConstructor(startClass)
                .newInstance(mutantStart);
    }

    /** Counts votes with the mistake. Like {@link VoteCounter#real}, it calls listeners in the simulation's thread. */
    VoteCounter counter() {
        try {
            Object component = loadClass(QuorumComponent.class.getName())
                    .getConstructor(Executor.class)
                    .newInstance((Executor) Runnable::run);
            List<?> services =
                    (List<?>) component.getClass().getMethod("services").invoke(component);
            return new VoteCounter(
                    (Quorum) component,
                    services.stream().map(ClusterService.class::cast).toList());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(changedPackage)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
