package carousel.cluster.internal;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.internal.SectionValidators;
import carousel.cluster.internal.protocol.Findings;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Compares a proposed configuration with the running one in the sections that bundles parse themselves, such as sam
 * and maglev. A reload would only log their mistakes.
 */
final class SectionReview {
    /** Keeps the findings within the size of a message. */
    private static final int MAX_EFFECTS = 5000;

    /** The words with which the configuration reader warns of a key or section that only Carousel could have read. */
    private static final String UNKNOWN_KEY = " is unknown to Carousel";

    private final ClusterConfiguration running;
    private final ClusterConfiguration next;
    private final List<String> mistakes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<ChangeEffect> effects = new ArrayList<>();
    private final List<Findings.Rejection> rejections = new ArrayList<>();

    SectionReview(ClusterConfiguration running, ClusterConfiguration next) {
        this.running = running;
        this.next = next;
        // An old warning is not new because its line has moved.
        UnaryOperator<String> withoutPlace = warning -> warning.replace(
                        next.file().toString(), running.file().toString())
                .replaceFirst("^.*?:[0-9]+: ", "");
        for (String warning : added(running.warnings(), next.warnings(), withoutPlace)) {
            (warning.contains(UNKNOWN_KEY) ? mistakes : warnings).add(warning);
        }
    }

    /** Returns the messages that occur more often than before. */
    private static List<String> added(List<String> before, List<String> after, UnaryOperator<String> identity) {
        List<String> known = new ArrayList<>(before.stream().map(identity).toList());
        List<String> added = new ArrayList<>();
        for (String message : after) {
            if (!known.remove(identity.apply(message))) {
                added.add(message);
            }
        }
        return added;
    }

    /** Runs the validators of a bundle, if it has any. */
    void run(Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        URL list = wiring == null ? null : bundle.getEntry(SectionValidators.ENTRY);
        if (wiring == null || list == null) {
            return;
        }
        try {
            SectionValidators.load(list, wiring.getClassLoader()).forEach(this::run);
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            mistakes.add("The bundle " + bundle.getSymbolicName() + " cannot check its sections: " + e);
        }
    }

    void run(SectionValidator validator) {
        mistakes.addAll(added(validator.errors(running), validator.errors(next), UnaryOperator.identity()));
        mistakes.addAll(added(validator.validate(running), validator.validate(next), UnaryOperator.identity()));
        Map<String, String> rejected = validator.rejectedByHost(next);
        Map<String, String> known = rejected.isEmpty() ? Map.of() : validator.rejectedByHost(running);
        rejected.forEach((subject, reason) ->
                rejections.add(new Findings.Rejection(subject, reason, !reason.equals(known.get(subject)))));
        effects.addAll(validator.effects(running, next));
        warnings.addAll(
                added(validator.warningsOfHost(running), validator.warningsOfHost(next), UnaryOperator.identity()));
    }

    /** Returns the new mistakes, for which a change needs --force. */
    List<String> mistakes() {
        return mistakes;
    }

    /** Returns the other new warnings of the configuration reader and the validators. */
    List<String> warnings() {
        return warnings;
    }

    Findings findings() {
        List<ChangeEffect> shown = new ArrayList<>(effects.subList(0, Math.min(effects.size(), MAX_EFFECTS)));
        List<ChangeEffect> rest = effects.subList(shown.size(), effects.size());
        if (!rest.isEmpty()) {
            shown.add(new ChangeEffect(
                    "There are " + rest.size() + " more effects.", rest.stream().anyMatch(ChangeEffect::isDisruptive)));
        }
        return new Findings(shown, rejections);
    }
}
