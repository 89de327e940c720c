package carousel.administration.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The parsed arguments of an administration command. {@code values} maps option names to their values. */
record CommandArguments(String command, boolean help, boolean json, Map<String, String> values, List<String> operands) {
    /** Parses the arguments. {@code valued} names the options that take a value. */
    static CommandArguments parse(String command, String[] arguments, String... valued) throws AdministrationException {
        Set<String> flags = new HashSet<>();
        Map<String, String> values = new HashMap<>();
        List<String> operands = new ArrayList<>();
        for (Iterator<String> rest = Stream.of(arguments).map(String::valueOf).iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            String[] option = argument.split("=", 2);
            if (argument.equals("--")) {
                rest.forEachRemaining(operands::add);
            } else if (!argument.startsWith("-")) {
                operands.add(argument);
            } else if (Set.of("-h", "--help", "--json").contains(argument)) {
                flags.add(argument);
            } else if (!List.of(valued).contains(option[0])) {
                throw new AdministrationException(
                        command + ": unrecognized option '" + Report.printable(argument) + "'");
            } else if (option.length == 1 && !rest.hasNext()) {
                throw new AdministrationException(command + ": option '" + argument + "' requires an argument");
            } else {
                values.put(option[0], option.length == 2 ? option[1] : rest.next());
            }
        }
        return new CommandArguments(
                command, flags.contains("-h") || flags.contains("--help"), flags.contains("--json"), values, operands);
    }

    AdministrationException usageError(String expected) {
        return new AdministrationException(command + ": expected " + expected + "; see " + command + " -h");
    }
}
