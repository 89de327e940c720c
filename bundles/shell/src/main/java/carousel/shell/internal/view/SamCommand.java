package carousel.shell.internal.view;

import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:sam}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = SamCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=sam"})
public final class SamCommand {
    /** The subcommands that act on a supervised application. */
    public static final List<String> ACTIONS = List.of("start", "stop", "fail");

    private static final String TIMEOUT_MESSAGE = "The request did not finish within " + Responses.TIMEOUT_SECONDS
            + " seconds. Run \"sam\" to see the current state.";

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Sam sam;

    @Descriptor(Usage.SAM)
    public String sam(@Descriptor("options") String[] arguments) throws CommandFailure, InterruptedException {
        ViewOptions options = ViewOptions.parseWithOperands("sam", arguments);
        if (options.usage()) {
            return Usage.SAM;
        }
        Sam service = sam;
        if (service == null) {
            throw new CommandFailure("Process supervision is not available. Start the bundle carousel.service.sam.");
        }
        List<String> operands = options.operands();
        if (operands.isEmpty()) {
            List<ApplicationStatus> applications = Responses.await(service.applications(), TIMEOUT_MESSAGE);
            return options.json() ? SamText.json(applications).text() : SamText.of(applications);
        }
        if (operands.size() != 2 || !ACTIONS.contains(operands.get(0))) {
            throw new CommandFailure("sam: invalid arguments \"" + Printable.of(String.join(" ", operands))
                    + "\"; expected start, stop or fail, followed by an application name");
        }
        String name = operands.get(1);
        return switch (operands.get(0)) {
            case "start" -> confirm(service.start(name), name + " is started");
            case "stop" -> confirm(service.stop(name), name + " is stopped");
            default -> confirm(service.markFailed(name), name + " is marked as failed");
        };
    }

    private static String confirm(CompletableFuture<Void> request, String confirmation)
            throws CommandFailure, InterruptedException {
        Responses.await(request, TIMEOUT_MESSAGE);
        return confirmation;
    }
}
