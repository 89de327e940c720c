package carousel.compiler;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.google.errorprone.scanner.ScannerSupplier;
import com.uber.nullaway.NullAway;
import javax.tools.JavaCompiler;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;

/**
 * Runs javac with Error Prone and NullAway, loaded once per build. As javac plugins they would be reloaded and warmed
 * up for each source directory, and Plexus' {@code javac-with-errorprone} cannot load NullAway.
 */
public final class CheckingCompiler extends JavacCompiler {
    @Override
    protected InProcessCompiler inProcessCompiler() {
        return new JavaxToolsCompiler() {
            @Override
            protected JavaCompiler newJavaCompiler() {
                return new ErrorProneJavaCompiler(BuiltInCheckerSuppliers.defaultChecks()
                        .plus(ScannerSupplier.fromBugCheckerClasses(NullAway.class)));
            }
        };
    }
}
