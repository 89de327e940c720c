package carousel.shell.internal.server;

import java.util.function.Consumer;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/** Starts the on-demand bundles that a command line names, before any shell session of the node runs it. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CommandDemand implements CommandSessionListener {
    /** Words that must not start a bundle: the caller's directory, --help, and what a diagnosis or search looks for. */
    private static final String IGNORED = "^tool_directory=.*|--help|(^|\\|)\\s*((bundle:)?(diag|list)|grep)\\s[^|(]*";

    /** Null if another application hosts the node. All bundles have started then. */
    @Reference(target = "(carousel.demand=wait)", cardinality = ReferenceCardinality.OPTIONAL)
    volatile @Nullable Consumer<String> demand;

    @Override
    public void beforeExecute(CommandSession session, CharSequence command) {
        Consumer<String> launcher = demand;
        if (launcher != null) {
            launcher.accept(command.toString().replaceAll(IGNORED, ""));
        }
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence command, Exception failure) {}

    @Override
    public void afterExecute(CommandSession session, CharSequence command, Object result) {}
}
