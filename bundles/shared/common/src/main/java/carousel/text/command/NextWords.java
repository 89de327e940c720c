package carousel.text.command;

import java.util.ArrayList;
import java.util.List;

/** Derives from a command's syntax what can be typed next, for tab completion in the node's shell and in bash. */
public final class NextWords {
    private NextWords() {}

    /** Returns the long options, literals and placeholders that may follow the arguments. */
    public static List<String> of(CommandSyntax syntax, List<String> arguments, String prefix) {
        List<String> operands = new ArrayList<>();
        String pendingValue = "";
        for (String argument : arguments) {
            if (!pendingValue.isEmpty()) {
                pendingValue = "";
            } else if (argument.startsWith("-")) {
                pendingValue =
                        syntax.option(argument).map(CommandSyntax.Option::value).orElse("");
            } else {
                operands.add(argument);
            }
        }
        if (!pendingValue.isEmpty()) {
            return UsageForm.alternatives(pendingValue);
        }
        List<UsageForm> forms = syntax.forms().stream()
                .filter(form -> form.countAccepted(operands) == operands.size())
                .toList();
        if (prefix.startsWith("-")) {
            return syntax.options().stream()
                    .filter(option -> forms.stream().anyMatch(form -> syntax.allows(form, option)))
                    .flatMap(option -> option.names().stream())
                    .filter(name -> name.startsWith("--"))
                    .toList();
        }
        return forms.stream()
                .flatMap(form -> form.wordAt(operands.size()).stream())
                .flatMap(word -> UsageForm.alternatives(word).stream())
                .distinct()
                .toList();
    }
}
