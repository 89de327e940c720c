package carousel.itest.snippets;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles snippets in one javac run against this test's class path. Using a deprecated name is an error.
 *
 * <p>A snippet that has a {@code package} or {@code import} line must compile exactly as a reader would copy it. Any
 * other snippet is a class, some class members or some statements, and gets {@link #IMPORTS}. Members and statements
 * can also use {@link #VARIABLES}. The classes of one page share a package, so they can refer to each other.
 */
final class SnippetCompiler {
    private static final String IMPORTS = """
            import static java.nio.charset.StandardCharsets.UTF_8;
            import static org.ops4j.pax.exam.CoreOptions.*;
            import carousel.api.*;
            import carousel.api.cfg.*;
            import carousel.api.cmap.*;
            import carousel.api.cpg.*;
            import carousel.api.quorum.*;
            import carousel.api.sam.*;
            import carousel.api.totem.RingId;
            import carousel.blocks.*;
            import carousel.embedded.*;
            import carousel.itest.support.*;
            import carousel.sample.java.*;
            import java.nio.ByteBuffer;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.*;
            import javax.inject.Inject;
            import org.junit.After;
            import org.junit.Before;
            import org.junit.jupiter.api.Test;
            import org.junit.jupiter.api.extension.RegisterExtension;
            import org.junit.runner.RunWith;
            import org.ops4j.pax.exam.Configuration;
            import org.ops4j.pax.exam.Option;
            import org.ops4j.pax.exam.junit.PaxExam;
            import org.ops4j.pax.exam.spi.reactors.*;
            import org.osgi.framework.BundleContext;
            import org.osgi.service.component.annotations.*;
            import org.springframework.context.annotation.Bean;
            """;

    /** The variables that the manual's text introduces, so that a snippet need not declare them. */
    private static final String VARIABLES = """
            Invoices.Archive archive;
            byte[] bytes;
            Cpg cpg;
            Path full;
            GroupListener listener;
            String[] members;
            ByteBuffer message;
            ClusterNode node;
            Sam sam;
            CpgSession session;
            """;

    /** Newer Java versions would also accept fields and methods outside a class. */
    private static final List<String> PARSER_OPTIONS = List.of("-proc:none", "-source", "17", "-Xlint:-options");

    private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package ");
    private static final Pattern IMPORT = Pattern.compile("(?m)^\\s*import ");

    private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();

    /** A snippet as a source file. The added code takes no lines, so line numbers are those of the page. */
    private static final class Source extends SimpleJavaFileObject {
        private final Snippet snippet;
        private final String text;

        Source(Snippet snippet, String prefix, String suffix) {
            super(URI.create("snippet:/" + snippet.page() + "/" + snippet.line()), Kind.SOURCE);
            this.snippet = snippet;
            text = prefix.replace('\n', ' ') + "\n".repeat(snippet.line()) + snippet.code() + "\n" + suffix;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }

        /** Lets the snippet declare a public class of any name. */
        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return !simpleName.endsWith("-info");
        }
    }

    /** Returns the compiler's errors and deprecation warnings, each in the form {@code PAGE:LINE: MESSAGE}. */
    List<String> compile(List<Snippet> snippets, Path output) throws IOException {
        List<Source> sources = new ArrayList<>();
        for (Snippet snippet : snippets) {
            sources.add(wrap(snippet));
        }
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options = List.of("-proc:none", "-Xlint:deprecation", "-d", output.toString());
        javac.getTask(null, null, diagnostics, options, null, sources).call();
        return diagnostics.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR
                        || diagnostic.getKind() == Diagnostic.Kind.MANDATORY_WARNING)
                .map(SnippetCompiler::describe)
                .toList();
    }

    private static String describe(Diagnostic<? extends JavaFileObject> diagnostic) {
        String page = diagnostic.getSource() instanceof Source source ? source.snippet.page() : "javac";
        return page + ":" + diagnostic.getLineNumber() + ": " + diagnostic.getMessage(Locale.ROOT);
    }

    private Source wrap(Snippet snippet) throws IOException {
        String packageLine = "package page_" + snippet.page().replaceAll("\\W", "_") + ";";
        if (PACKAGE.matcher(snippet.code()).find()) {
            return new Source(snippet, "", "");
        }
        if (IMPORT.matcher(snippet.code()).find()) {
            return new Source(snippet, packageLine, "");
        }
        Source types = new Source(snippet, packageLine + IMPORTS, "");
        if (parses(types)) {
            return types;
        }
        String name = "Snippet" + snippet.line();
        String outer = packageLine + IMPORTS + "class " + name + " {" + VARIABLES + "class Members {";
        Source statements = new Source(snippet, outer + "void run() throws Exception {", "}}}");
        Source members = new Source(snippet, outer, "}}");
        return !parses(statements) && parses(members) ? members : statements;
    }

    private boolean parses(Source source) throws IOException {
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        JavacTask task = (JavacTask) javac.getTask(null, null, diagnostics, PARSER_OPTIONS, null, List.of(source));
        task.parse();
        return diagnostics.getDiagnostics().isEmpty();
    }
}
