package carousel.service.sam.internal.application;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.Problem.Severity;
import carousel.api.sam.Application;
import carousel.text.log.Futures;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a systemd unit that may run only when the supervisor starts it: stops other copies, and warns if systemd would
 * start the unit by itself. Use only on the supervisor's event loop.
 */
public final class UnitWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final int POLLS_PER_STRAY_CHECK = 2;
    private static final int POLLS_PER_AUTOSTART_CHECK = 30;

    private final Application settings;
    private final SupervisorContext context;
    private long polls;
    private boolean isCheckingStray;
    private String autostart = "";

    /** The latest warning about a copy, so that a lasting fault is logged once. */
    private String strayWarning = "";

    public UnitWatch(Application settings, SupervisorContext context) {
        this.settings = settings;
        this.context = context;
    }

    /** Runs the checks that are due. Call it once per second. */
    public void poll(boolean hasInstance) {
        if (settings.unit().isEmpty() || !(settings.isSingleton() || settings.needsQuorum())) {
            return;
        }
        if (polls % POLLS_PER_AUTOSTART_CHECK == 0) {
            Futures.whenDone(
                    context.probes().unitAutostart(settings),
                    LOG,
                    "Checking " + settings.unit(),
                    (found, failure) -> context.onLoop(() -> autostartChecked(found)));
        }
        if (polls % POLLS_PER_STRAY_CHECK == 0 && !hasInstance && !isCheckingStray) {
            isCheckingStray = true;
            Futures.whenDone(
                    context.probes().stopStrayUnit(settings),
                    LOG,
                    "Checking " + settings.unit(),
                    (wasRunning, failure) ->
                            context.onLoop(() -> strayChecked(failure == null && wasRunning, failure)));
        }
        polls++;
    }

    private void autostartChecked(@Nullable String found) {
        if (found != null && !found.equals(autostart)) {
            autostart = found;
            problems().forEach(problem -> LOG.warn("{} {}", problem.message(), problem.advice()));
        }
    }

    private void strayChecked(boolean wasRunning, @Nullable Throwable failure) {
        isCheckingStray = false;
        String warning = "";
        if (failure != null) {
            warning = "Cannot make sure that " + settings.unit() + " is stopped on this node: " + failure.getMessage();
        } else if (wasRunning) {
            warning = "Stopped " + settings.unit() + ", which ran although this node does not run application "
                    + settings.name() + ". Do not start it with systemctl.";
        }
        if (!warning.isEmpty() && !warning.equals(strayWarning)) {
            LOG.warn("{}", warning);
        }
        strayWarning = warning;
    }

    public List<Problem> problems() {
        return autostart.isEmpty()
                ? List.of()
                : List.of(new Problem(
                        Severity.WARNING,
                        "unit_starts_by_itself",
                        settings.name(),
                        "systemd can start application " + settings.name() + " on a node that must not run it.",
                        autostart));
    }
}
