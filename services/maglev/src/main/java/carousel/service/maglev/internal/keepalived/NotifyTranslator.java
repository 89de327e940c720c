package carousel.service.maglev.internal.keepalived;

import carousel.common.process.CommandArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Translates the notify scripts of an instance, or of a sync group and its instances. */
final class NotifyTranslator {
    private static final String GENERAL = "notify";
    private static final List<String> KEYWORDS =
            List.of("notify_master", "notify_backup", "notify_fault", "notify_stop", GENERAL);
    private static final String NOT_RUN = "It does not run when the owner changes.";

    /** {@code subject} has the first two arguments that keepalived passes to a general script. */
    private record Script(Statement source, List<String> command, List<String> subject) {}

    private final Translation result;
    private final Commands commands;

    NotifyTranslator(Translation result, Commands commands) {
        this.result = result;
        this.commands = commands;
    }

    static boolean hasScripts(List<Statement> blocks) {
        String[] keywords = KEYWORDS.toArray(String[]::new);
        return blocks.stream().anyMatch(block -> !block.takeAll(keywords).isEmpty());
    }

    /** Writes the commands of the floating address {@code name}. */
    void translate(String name, List<Statement> blocks) {
        GeneratedSection keys = result.maglev().section("command").section(name);
        for (String keyword : KEYWORDS) {
            boolean isGeneral = keyword.equals(GENERAL);
            List<Script> scripts = blocks.stream()
                    .flatMap(block -> script(block, keyword).stream())
                    .toList();
            if (scripts.isEmpty()) {
                continue;
            }
            Script first = scripts.get(0);
            List<String> command = scripts.size() == 1 ? first.command() : sequence(scripts, isGeneral);
            if (commands.isWritable(first.source(), command, NOT_RUN)) {
                keys.set(keyword, CommandArguments.join(command));
                result.remark("Notify commands run one after the other, and are killed after 60 s.");
                if (keyword.equals("notify_master")) {
                    result.remark(
                            first.source(),
                            "If the command fails, it is retried five times within about a minute. keepalived runs it"
                                    + " once, so make it exit with status 0 after a success.");
                }
                if (isGeneral && !first.subject().equals(List.of("INSTANCE", name))) {
                    result.setText(keys, "notify_as", first.source(), CommandArguments.join(first.subject()));
                }
            }
        }
        blocks.forEach(block -> block.takeAll("notify_master_rx_lower_pri").forEach(line -> repetition(line, blocks)));
    }

    /** The node repeats {@code notify_master} for this event, which is equivalent if both have the same command. */
    private void repetition(Statement setting, List<Statement> blocks) {
        Optional<List<String>> command = commands.ofLine(setting, NOT_RUN);
        boolean isSame = blocks.stream()
                .flatMap(block -> script(block, "notify_master").stream())
                .anyMatch(script -> command.equals(Optional.of(script.command())));
        if (isSame) {
            result.remark(
                    setting, "It is covered, because notify_master runs again after a second owner has appeared.");
        } else {
            result.note(
                    setting,
                    "This command does not run. After a second owner has appeared, notify_master runs again instead, so"
                            + " call the command from there.");
        }
    }

    private Optional<Script> script(Statement block, String keyword) {
        List<Statement> settings = block.takeAll(keyword);
        settings.stream()
                .skip(1)
                .forEach(repeated -> result.remark(repeated, "Only the first such line runs, as in keepalived."));
        List<String> subject = List.of(block.keyword().equals("vrrp_instance") ? "INSTANCE" : "GROUP", block.word(1));
        return settings.stream()
                .findFirst()
                .flatMap(setting ->
                        commands.ofLine(setting, NOT_RUN).map(command -> new Script(setting, command, subject)));
    }

    /** Returns one command that runs all scripts. General ones get their own subject, and the state and priority. */
    private static List<String> sequence(List<Script> scripts, boolean isGeneral) {
        List<String> lines = new ArrayList<>();
        for (Script script : scripts) {
            String arguments = isGeneral ? " " + CommandArguments.join(script.subject()) + " $3 $4" : "";
            lines.add(CommandArguments.join(script.command()) + arguments);
        }
        return List.of("sh", "-c", String.join("; ", lines), "sh");
    }
}
