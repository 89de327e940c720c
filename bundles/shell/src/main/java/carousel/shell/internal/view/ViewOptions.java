package carousel.shell.internal.view;

import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.Getopt;
import carousel.text.command.Getopt.LongOption;
import java.util.List;

/** The options {@code -h} and {@code --json} of a command that displays state, and the items to show. */
record ViewOptions(boolean usage, boolean json, List<String> operands) {
    private static final char JSON = 'j'; // --json has no short form
    private static final List<LongOption> NAMES = List.of(new LongOption("json", JSON), new LongOption("help", 'h'));

    /** Parses the arguments of a command that takes no operands. */
    static ViewOptions parse(String command, String... arguments) throws CommandFailure {
        ViewOptions options = parseWithOperands(command, arguments);
        if (!options.operands.isEmpty()) {
            throw new CommandFailure(command + ": unexpected argument \"" + Printable.of(options.operands.get(0))
                    + "\"; see " + command + " -h");
        }
        return options;
    }

    static ViewOptions parseWithOperands(String command, String... arguments) throws CommandFailure {
        Getopt getopt = Getopt.parse(command, "h", NAMES, List.of(arguments));
        return new ViewOptions(isGiven(getopt, 'h'), isGiven(getopt, JSON), getopt.operands());
    }

    private static boolean isGiven(Getopt getopt, char letter) {
        return getopt.options().stream().anyMatch(option -> option.letter() == letter);
    }
}
