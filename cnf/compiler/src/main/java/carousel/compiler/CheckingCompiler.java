package carousel.compiler;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.google.errorprone.scanner.ScannerSupplier;
import com.uber.nullaway.NullAway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import javax.tools.JavaCompiler;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerResult;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;

/**
 * Runs javac with Error Prone and NullAway, loaded once per build. As javac plugins they would be reloaded and warmed
 * up for each source directory, and Plexus' {@code javac-with-errorprone} cannot load NullAway.
 *
 * <p>With {@code -Dcarousel.unchecked=true}, it runs javac alone and creates the file {@code target/unchecked}. The
 * profile {@code recheck} of the root POM then makes the next ordinary build compile that module again.
 */
public final class CheckingCompiler extends JavacCompiler {
    @Override
    protected InProcessCompiler inProcessCompiler() {
        if ("true".equals(System.getProperty("carousel.unchecked"))) {
            return CheckingCompiler::compileUnchecked;
        }
        return new JavaxToolsCompiler() {
            @Override
            protected JavaCompiler newJavaCompiler() {
                return new ErrorProneJavaCompiler(BuiltInCheckerSuppliers.defaultChecks()
                        .plus(ScannerSupplier.fromBugCheckerClasses(NullAway.class)));
            }
        };
    }

    private static CompilerResult compileUnchecked(
            String[] arguments, CompilerConfiguration configuration, String[] sources) throws CompilerException {
        // The marker comes first, so that an interrupted build leaves no unchecked class without it.
        Path marker = configuration.getBuildDirectory().toPath().resolve("unchecked");
        try {
            Files.write(marker, new byte[0]);
        } catch (IOException e) {
            throw new CompilerException("Cannot create " + marker, e);
        }
        String[] javacArguments = Arrays.stream(arguments)
                .filter(argument -> !argument.startsWith("-Xep"))
                .toArray(String[]::new);
        return new JavaxToolsCompiler().compileInProcess(javacArguments, configuration, sources);
    }
}
