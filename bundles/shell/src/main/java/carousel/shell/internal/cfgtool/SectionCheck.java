package carousel.shell.internal.cfgtool;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ConfigurationReader;
import carousel.api.config.SectionValidator;
import carousel.api.internal.SectionValidators;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.wiring.BundleWiring;

/** Finds the mistakes in corosync.conf that a reload would only log, because a service parses that section itself. */
final class SectionCheck {
    private SectionCheck() {}

    /** Reads the file as a reload would. Returns its errors, or else the mistakes in those sections. */
    static List<String> mistakes(BundleContext context, ConfigurationReader reader, ClusterConfiguration running) {
        ClusterConfiguration next;
        try {
            next = reader.reread(running, context.getProperty("carousel.node")).next();
        } catch (ConfigurationException e) {
            return e.problems().stream().map(ConfigurationProblem::toString).toList();
        }
        List<String> mistakes = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            URL entry = wiring == null ? null : bundle.getEntry(SectionValidators.ENTRY);
            if (wiring == null || entry == null) {
                continue;
            }
            try {
                for (SectionValidator validator : SectionValidators.load(entry, wiring.getClassLoader())) {
                    mistakes.addAll(validator.errors(next));
                    mistakes.addAll(validator.validate(next));
                }
            } catch (IOException | ReflectiveOperationException | RuntimeException e) {
                mistakes.add("The bundle " + bundle.getSymbolicName() + " cannot check its sections: " + e);
            }
        }
        return List.copyOf(mistakes);
    }
}
