package carousel.shell.internal.cmapctl;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.io.IOException;
import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:cmapctl}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {CmapctlCommand.class, KeyNames.class},
        property = {"osgi.command.scope=carousel", "osgi.command.function=cmapctl"})
public final class CmapctlCommand implements KeyNames {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Cmap cmap;

    @Descriptor(Usage.CMAPCTL)
    public void cmapctl(CommandSession session, @Descriptor("options, keys, values") String[] arguments)
            throws CommandFailure, InterruptedException {
        CmapctlOptions options = CmapctlOptions.parse(List.of(arguments));
        Cmap service = cmap;
        if (options.action() == CmapctlOptions.Action.HELP) {
            ToolOutput.ofCommand().line(Usage.CMAPCTL);
        } else if (service == null) {
            throw new CommandFailure(Cmapctl.NOT_INITIALIZED + ". Error CS_ERR_LIBRARY");
        } else {
            new Cmapctl(service, options, ToolOutput.ofCommand(), new SessionInput(session)).run();
        }
    }

    /** Gives cmapctl access to the caller's files and standard input. */
    private record SessionInput(CommandSession session) implements Cmapctl.ToolInput {
        @Override
        public byte[] read(String file) throws IOException {
            Caller caller = new Caller(session::get);
            if (file.equals("-")) {
                return caller.input()
                        .orElseThrow(() -> new IOException(
                                "Standard input is not available in the interactive shell; specify a file"));
            }
            return Cmapctl.readFile(caller.directory(), file);
        }

        @Override
        public String quitHint() {
            return session.get(Caller.DIRECTORY) == null ? "Press Ctrl-C to finish" : "Type \"q\" to finish";
        }
    }

    @Override
    public List<String> keyNames(boolean statistics, String prefix) {
        Cmap service = cmap;
        if (service == null) {
            return List.of();
        }
        try {
            var entries = service.entries(statistics ? CmapMap.STATS : CmapMap.ICMAP, prefix);
            return Responses.optional(entries, Responses.TIMEOUT_SECONDS)
                    .map(found -> List.copyOf(found.keySet()))
                    .orElse(List.of());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }
}
