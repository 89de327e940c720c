package carousel.service.maglev.internal.keepalived;

import carousel.common.process.CommandArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the commands of scripts, checkers and notifications. Like keepalived 2, Carousel runs them without a shell. */
final class Commands {
    private static final Pattern SHELL_OPERATOR = Pattern.compile("\\|\\|?|&&|;|[0-9&]?[<>].*");

    private final Translation result;
    private final ScriptReview scripts;

    /** The user and the optional group of {@code script_user}. */
    private final List<String> defaultUser;

    Commands(Translation result, Statement file) {
        this.result = result;
        scripts = new ScriptReview(result);
        defaultUser = file.takeAll("global_defs").stream()
                .flatMap(settings -> settings.take("script_user").stream())
                .map(setting -> after(setting, 1))
                .reduce(List.of(), (earlier, later) -> later);
    }

    private static List<String> after(Statement statement, int index) {
        return statement.words().stream().skip(index).toList();
    }

    /** Reads the command of a block that has a separate setting for the user. */
    Optional<List<String>> ofBlock(Statement block, String keyword, String consequence) {
        List<String> user = block.take("user").map(setting -> after(setting, 1)).orElse(defaultUser);
        Optional<Statement> setting = block.take(keyword);
        if (setting.isEmpty()) {
            result.note(block, "Expected a line \"" + keyword + " COMMAND\" without a condition. " + consequence);
            return Optional.empty();
        }
        List<String> more = after(setting.get(), 2);
        if (!more.isEmpty()) {
            result.note(
                    setting.get(),
                    "The words after the first become arguments. keepalived 2 ignores them without quotes around the"
                            + " command, so the result may differ.");
        }
        return read(setting.get(), (setting.get().word(1) + " " + CommandArguments.join(more)), user, consequence);
    }

    /** Reads a statement of the form {@code KEYWORD COMMAND [USER [GROUP]]}. */
    Optional<List<String>> ofLine(Statement setting, String consequence) {
        List<String> user = after(setting, 2);
        return read(setting, setting.word(1), user.isEmpty() ? defaultUser : user, consequence);
    }

    private Optional<List<String>> read(Statement setting, String line, List<String> user, String consequence) {
        List<String> arguments;
        try {
            arguments = CommandArguments.split(line);
        } catch (IllegalArgumentException e) {
            result.note(setting, "In the command, " + e.getMessage() + ". " + consequence);
            return Optional.empty();
        }
        if (arguments.isEmpty()) {
            result.note(setting, "Expected a command. " + consequence);
            return Optional.empty();
        }
        if (arguments.stream().anyMatch(SHELL_OPERATOR.asMatchPredicate())) {
            result.note(
                    setting,
                    "Pipes and redirections reach the program as arguments, as in keepalived 2, so the command may"
                            + " always fail or always pass. To run it like keepalived 1, wrap it in sh -c.");
        }
        scripts.review(setting, arguments);
        if (user.isEmpty()) {
            result.remark("Commands run as the node's user, also on a host that has the user keepalived_script.");
        }
        List<String> command = new ArrayList<>();
        if (!user.isEmpty() && !user.get(0).equals("root")) {
            command.addAll(List.of("runuser", "-u", user.get(0)));
            user.stream().skip(1).limit(1).forEach(group -> command.addAll(List.of("-g", group)));
            command.add("--");
        }
        command.addAll(arguments);
        return Optional.<List<String>>of(command).filter(all -> isWritable(setting, all, consequence));
    }

    /** Returns whether {@code corosync.conf} can hold the command, and adds a note if it cannot. */
    boolean isWritable(Statement source, List<String> command, String consequence) {
        boolean isWritable = GeneratedSection.isWritable(CommandArguments.join(command));
        if (!isWritable) {
            result.note(
                    source,
                    "The command is too long for corosync.conf, or contains a brace. " + consequence
                            + " Move it into a script.");
        }
        return isWritable;
    }
}
