package carousel.service.maglev.internal.keepalived;

import carousel.service.maglev.internal.config.MaglevValidator;
import carousel.text.Printable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The command {@code carousel maglev import}. It runs without a node. */
public final class ImportProgram {
    private static final String USAGE = """
            carousel maglev import FILE...
            Prints the section "maglev" for corosync.conf that is equivalent to keepalived's configuration. Comments
            before the section list everything that was not translated or behaves differently.

            Pass each server's keepalived.conf, in the order of the node ids 1, 2 and so on. The first file is
            translated. The others contribute their priorities, interfaces and preemption settings.

            Exit status: 0 success, 1 a file cannot be read or has nothing to translate, 2 usage error.""";

    private static final String NOTIFY_REMEDY =
            "No program runs when the owner changes. Watch the log or \"carousel maglev --json\".";
    private static final String CHECK_REMEDY = "Use a check of type command.";

    /** Advice for keywords that Carousel has no key for. */
    private static final Map<String, String> REMEDIES = Map.ofEntries(
            Map.entry("notify", NOTIFY_REMEDY),
            Map.entry("notify_master", NOTIFY_REMEDY),
            Map.entry("notify_backup", NOTIFY_REMEDY),
            Map.entry("notify_fault", NOTIFY_REMEDY),
            Map.entry("smtp_alert", NOTIFY_REMEDY),
            Map.entry("track_process", CHECK_REMEDY),
            Map.entry("track_file", CHECK_REMEDY),
            Map.entry("track_interface", CHECK_REMEDY),
            Map.entry("user", "Commands run as the node's user."),
            Map.entry("use_vmac", "The owner uses its interface's MAC address."),
            Map.entry("sorry_server", "A virtual address without a working backend is withdrawn."));

    private ImportProgram() {}

    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.exit(run(List.of(arguments), out, System.err));
    }

    /** Runs the command and returns its exit status. */
    static int run(List<String> arguments, PrintStream out, PrintStream errors) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.println(USAGE);
            return 0;
        }
        if (arguments.isEmpty() || arguments.stream().anyMatch(argument -> argument.startsWith("-"))) {
            errors.println("carousel: expected one or more files (see \"carousel maglev import --help\")");
            return 2;
        }
        try {
            Translation translation = translate(arguments.stream().map(Path::of).toList());
            out.print(translation.text());
            if (out.checkError()) {
                throw new IOException("The output cannot be written.");
            }
            if (translation.maglev().keys("").isEmpty()) {
                throw new IOException(
                        arguments.get(0) + " has no vrrp_instance or virtual_server that can be translated.");
            }
            if (!translation.notes().isEmpty()) {
                errors.println("carousel: review the comments at the beginning of the output.");
            }
            return 0;
        } catch (IOException | InvalidPathException e) {
            errors.println("carousel: " + Printable.of(String.valueOf(e.getMessage())));
            return 1;
        }
    }

    static Translation translate(List<Path> paths) throws IOException {
        List<Statement> files = new ArrayList<>();
        for (Path path : paths) {
            files.add(KeepalivedReader.read(path));
        }
        Statement file = files.get(0);
        Translation result = new Translation();
        new VrrpTranslator(result).translate(files);
        new VirtualServerTranslator(result).translate(file);
        file.takeAll("global_defs").forEach(settings -> settings.take("router_id"));
        file.remaining().forEach(statement -> result.note(statement, ("Not translated. " + remedy(statement)).strip()));
        for (String problem : MaglevValidator.validate(result.maglev().keys("maglev."))) {
            result.note("Correct this before you use the configuration: " + problem);
        }
        return result;
    }

    private static String remedy(Statement statement) {
        String keyword = statement.keyword();
        if (keyword.startsWith("$") || keyword.startsWith("@") || keyword.startsWith("~")) {
            return "Expand parameters, conditions and sequences first.";
        }
        return REMEDIES.getOrDefault(keyword, "");
    }
}
