package carousel.api.internal;

import java.lang.StackWalker.Option;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Creates the loggers of Corosync's subsystems, such as {@code TOTEM}, for all code that an embedded node can run.
 *
 * <p>A daemon gets SLF4J's logger of that name from every method. An embedded node shares its log with an application,
 * so its loggers have the prefix {@code carousel.}, and Corosync's lines count as details unless they report a problem.
 */
public final class SubsystemLog {
    /** Only the jar carousel.runtime, which runs embedded nodes, has this resource. A merged jar keeps it. */
    private static final boolean HAS_RUNTIME =
            SubsystemLog.class.getClassLoader().getResource("META-INF/carousel-bundles.MF") != null;

    private SubsystemLog() {}

    /** Returns the usual logger, whose INFO lines an embedded node logs at DEBUG. */
    public static Logger of(String subsystem) {
        return create(subsystem, Level.DEBUG, Level.WARN);
    }

    /** Returns a logger for problems that Corosync logs at INFO. An embedded node logs them at WARN. */
    public static Logger ofProblems(String subsystem) {
        return create(subsystem, Level.WARN, Level.WARN);
    }

    /** Returns a logger for warnings that a peer's clean stop also causes. An embedded node logs them at DEBUG. */
    public static Logger ofRoutine(String subsystem) {
        return create(subsystem, Level.DEBUG, Level.DEBUG);
    }

    private static Logger create(String subsystem, Level infoLevel, Level warnLevel) {
        return HAS_RUNTIME && isCalledFromClassPath()
                ? new EmbeddedLogger(LoggerFactory.getLogger("carousel." + subsystem), infoLevel, warnLevel)
                : LoggerFactory.getLogger(subsystem);
    }

    /** A test can also run a distribution in this JVM. Its bundles share this class, but have their own loaders. */
    private static boolean isCalledFromClassPath() {
        return StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> type != SubsystemLog.class)
                        .limit(1)
                        .allMatch(caller -> SubsystemLog.class.getClassLoader().equals(caller.getClassLoader())));
    }
}
