package carousel.replacement.prediction;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.SectionValidator;
import carousel.api.internal.SectionValidators;
import carousel.api.internal.config.ConfigurationReader;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.wiring.BundleWiring;

/**
 * The problems in corosync.conf that a reload would only log, because a service parses that section itself.
 *
 * @param mistakes the errors of the file, or else the mistakes in those sections
 * @param rejections the changed settings that are valid, but that this host cannot use. Other hosts may
 */
public record SectionCheck(List<String> mistakes, List<String> rejections) {
    /** Reads the file as a reload would. */
    public static SectionCheck run(BundleContext context, ConfigurationReader reader, ClusterConfiguration running) {
        ClusterConfiguration next;
        try {
            next = reader.reread(running, context.getProperty("carousel.node")).next();
        } catch (ConfigurationException e) {
            return new SectionCheck(
                    e.problems().stream().map(ConfigurationProblem::toString).toList(), List.of());
        }
        List<String> mistakes = new ArrayList<>();
        List<String> rejections = new ArrayList<>();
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
                    Map<String, String> known = validator.rejectedByHost(running);
                    validator.rejectedByHost(next).forEach((subject, reason) -> {
                        if (!reason.equals(known.get(subject))) {
                            rejections.add("This host rejects " + subject + ": " + reason + ".");
                        }
                    });
                }
            } catch (IOException | ReflectiveOperationException | RuntimeException e) {
                mistakes.add("The bundle " + bundle.getSymbolicName() + " cannot check its sections: " + e);
            }
        }
        return new SectionCheck(List.copyOf(mistakes), List.copyOf(rejections));
    }
}
