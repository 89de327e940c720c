package carousel.shell.internal.keygen;

import carousel.shell.internal.command.Usage;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** The shell command {@code carousel:keygen}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = KeygenCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=keygen"})
public final class KeygenCommand {
    @Descriptor(Usage.KEYGEN)
    public void keygen(CommandSession session, @Descriptor("options") String[] arguments) throws CommandFailure {
        ToolOutput output = ToolOutput.ofCommand();
        new Keygen(new Caller(session::get).directory(), output).run(KeygenOptions.parse(List.of(arguments), output));
    }
}
