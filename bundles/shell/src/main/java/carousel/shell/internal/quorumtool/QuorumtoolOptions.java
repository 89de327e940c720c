package carousel.shell.internal.quorumtool;

import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.Getopt;
import carousel.text.command.Getopt.LongOption;
import carousel.text.command.ToolOutput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parsed options of corosync-quorumtool(8). If several actions are given, the last one wins.
 *
 * @param action the action to run
 * @param format the output format
 * @param number the expected votes of {@code -e}, or the votes of {@code -v}
 * @param nodeId {@code -n}; null for this node
 */
record QuorumtoolOptions(
        Action action, Format format, long number, @Nullable Integer nodeId) {
    private static final char JSON = 'j'; // --json has no short form
    private static final List<LongOption> NAMES = List.of(new LongOption("json", JSON), new LongOption("help", 'h'));

    enum Action {
        /** Shows quorum, votes and members. */
        STATUS,
        /** Shows only the members. */
        LIST,
        /** Shows the status at each change. */
        MONITOR,
        EXPECTED_VOTES,
        /** Sets a node's votes. */
        VOTES,
        UNREGISTER_DEVICE,
        VERSION,
        USAGE
    }

    /** The sort order of nodes. */
    enum Order {
        /** The order of the member list, which is by id. */
        ADDRESS,
        NAME,
        ID
    }

    /**
     * The output format.
     *
     * @param hexadecimal {@code -H}
     * @param addresses {@code -i}
     * @param allNames {@code -a}
     * @param parsable {@code -p}
     * @param order {@code -o}
     * @param json {@code --json}
     */
    record Format(
            boolean hexadecimal, boolean addresses, boolean allNames, boolean parsable, Order order, boolean json) {}

    /** Parses the arguments. Prints the usage to {@code output} if an option is invalid. */
    static QuorumtoolOptions parse(List<String> arguments, ToolOutput output) throws CommandFailure {
        Action action = Action.STATUS;
        boolean hexadecimal = false;
        boolean addresses = false;
        boolean allNames = false;
        boolean parsable = false;
        boolean json = false;
        Order order = Order.ADDRESS;
        long number = 0;
        Integer nodeId = null;
        for (Getopt.Option option : options(arguments, output)) {
            switch (option.letter()) {
                case 's' -> action = Action.STATUS;
                case 'l' -> action = Action.LIST;
                case 'm' -> action = Action.MONITOR;
                case 'a' -> allNames = true;
                case 'i' -> addresses = true;
                case 'p' -> parsable = true;
                case 'H' -> hexadecimal = true;
                case JSON -> json = true;
                case 'o' -> order = order(option.required());
                case 'f' -> action = Action.UNREGISTER_DEVICE;
                case 'e' -> {
                    number = option.number(
                            1, Integer.MAX_VALUE, "New expected votes value was not valid, try a positive number");
                    action = Action.EXPECTED_VOTES;
                }
                case 'v' -> {
                    number = option.number(
                            0, Integer.MAX_VALUE, "New votes value was not valid, try a positive number or zero");
                    action = Action.VOTES;
                }
                case 'n' -> nodeId = option.nodeId();
                default -> {
                    Action end = option.letter() == 'V' ? Action.VERSION : Action.USAGE;
                    return new QuorumtoolOptions(
                            end, new Format(false, false, false, false, Order.ADDRESS, false), 0, null);
                }
            }
        }
        return new QuorumtoolOptions(
                action, new Format(hexadecimal, addresses, allNames, parsable, order, json), number, nodeId);
    }

    private static List<Getopt.Option> options(List<String> arguments, ToolOutput output) throws CommandFailure {
        try {
            return Getopt.parse("quorumtool", "VHaslpmfe:v:hin:o:", NAMES, arguments)
                    .options();
        } catch (CommandFailure e) {
            output.line(Usage.QUORUMTOOL);
            throw e;
        }
    }

    private static Order order(String text) throws CommandFailure {
        return switch (text) {
            case "a" -> Order.ADDRESS;
            case "n" -> Order.NAME;
            case "i" -> Order.ID;
            default ->
                throw new CommandFailure("Invalid ordering option. valid orders are a(address), i(node ID) or n(name)");
        };
    }
}
