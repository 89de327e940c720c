package carousel.service.maglev.internal.keepalived;

import carousel.service.maglev.internal.common.config.MaglevValidator;
import carousel.text.Printable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command {@code carousel maglev import}. It runs without a node. */
public final class ImportProgram {
    private static final String USAGE = """
            carousel maglev import FILE...
            Prints the section "maglev" for corosync.conf that is equivalent to keepalived's configuration. Comments
            before the section list everything that behaves differently, with its consequence.

            Pass each server's keepalived.conf, in the order of the node ids 1, 2 and so on. The first file is
            translated. The others contribute their priorities, interfaces and preemption settings, and
            their other differences are listed.

            Run it on one of the servers, because it reads the scripts that the files name. It never runs them. It lists
            those that stop keepalived, use /tmp, need more than the node's sandbox allows, or cannot be read. It reads
            up to 200 scripts of 256 KiB each.

            Exit status: 0 success, 1 a file cannot be read or has nothing to translate, 2 usage error.""";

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
            if (translation.isEmpty()) {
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
        List<String> includeNotes = new ArrayList<>();
        for (Path path : paths) {
            files.add(KeepalivedReader.read(path, includeNotes::add));
        }
        Translation result = translateFirst(files);
        includeNotes.forEach(result::note);
        for (int i = 1; i < files.size(); i++) {
            ServerComparison.compare(result, paths.get(i), translateFirst(List.of(files.get(i))));
        }
        for (String problem : MaglevValidator.validate(result.maglev().keys("maglev."))) {
            result.note("Correct this before you use the configuration, or the nodes reject it: " + problem);
        }
        return result;
    }

    private static Translation translateFirst(List<Statement> files) {
        Statement file = files.get(0);
        Translation result = new Translation();
        Commands commands = new Commands(result, file);
        new VrrpTranslator(result, commands, files).translate();
        new VirtualServerTranslator(result, commands).translate(file);
        file.takeAll("global_defs").forEach(settings -> settings.take("router_id"));
        Leftovers.report(file, result);
        return result;
    }
}
