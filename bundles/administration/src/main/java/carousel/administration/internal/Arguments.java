package carousel.administration.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parsed arguments of an administration command.
 *
 * @param values the option values, by option name
 */
record Arguments(String command, boolean help, boolean json, Map<String, String> values, List<String> operands) {
    /** Parses the arguments. {@code valued} names the options that take a value. */
    static Arguments parse(String command, String[] words, String... valued) throws Refusal {
        Set<String> flags = new HashSet<>();
        Map<String, String> values = new HashMap<>();
        List<String> operands = new ArrayList<>();
        for (Iterator<String> rest = Stream.of(words).map(String::valueOf).iterator(); rest.hasNext(); ) {
            String word = rest.next();
            String[] option = word.split("=", 2);
            if (word.equals("--")) {
                rest.forEachRemaining(operands::add);
            } else if (!word.startsWith("-")) {
                operands.add(word);
            } else if (Set.of("-h", "--help", "--json").contains(word)) {
                flags.add(word);
            } else if (!List.of(valued).contains(option[0])) {
                throw new Refusal(command + ": unrecognized option '" + Report.printable(word) + "'");
            } else if (option.length == 1 && !rest.hasNext()) {
                throw new Refusal(command + ": option '" + word + "' requires an argument");
            } else {
                values.put(option[0], option.length == 2 ? option[1] : rest.next());
            }
        }
        return new Arguments(
                command, flags.contains("-h") || flags.contains("--help"), flags.contains("--json"), values, operands);
    }

    Refusal misuse(String expected) {
        return new Refusal(command + ": takes " + expected + "; " + command + " -h tells more");
    }
}
