package carousel.shell.internal.cmapctl;

import carousel.api.cmap.CmapMap;
import carousel.text.command.CommandFailure;
import carousel.text.command.Getopt;
import carousel.text.command.Getopt.LongOption;
import java.util.List;

/**
 * The parsed options of corosync-cmapctl(8). If several actions are given, the last one wins.
 *
 * @param action the action to run
 * @param map the map to use
 * @param argument the value of {@code -C} or {@code -p}; otherwise empty
 * @param quiet {@code -q}
 * @param showsBytes {@code -b}
 * @param json {@code --json}
 * @param operands the keys, or a key, type and value
 */
public record CmapctlOptions(
        Action action,
        CmapMap map,
        String argument,
        boolean quiet,
        boolean showsBytes,
        boolean json,
        List<String> operands) {

    private static final char JSON = 'j'; // --json has no short form
    /** The valid arguments of {@code -C}. */
    public static final List<String> CLEAR_TARGETS = List.of("knet", "totem", "ipc", "schedmiss", "all");

    enum Action {
        /** Prints the keys with the given prefixes, or all keys. */
        PRINT,
        GET,
        SET,
        DELETE,
        /** Deletes the keys with the given prefixes. */
        DELETE_PREFIX,
        TRACK,
        /** Tracks the keys with the given prefixes. */
        TRACK_PREFIX,
        /** Clears statistics. */
        CLEAR,
        /** Sets and deletes the keys listed in a file. */
        LOAD,
        HELP
    }

    static CmapctlOptions parse(List<String> arguments) throws CommandFailure {
        Getopt getopt = Getopt.parse(
                "cmapctl",
                "hgsdDtTbqp:m:C:",
                List.of(new LongOption("json", JSON), new LongOption("help", 'h')),
                arguments);
        Action action = Action.PRINT;
        CmapMap map = CmapMap.ICMAP;
        String argument = "";
        boolean quiet = false;
        boolean showsBytes = false;
        boolean json = false;
        for (Getopt.Option option : getopt.options()) {
            switch (option.letter()) {
                case 'g' -> action = Action.GET;
                case 's' -> action = Action.SET;
                case 'd' -> action = Action.DELETE;
                case 'D' -> action = Action.DELETE_PREFIX;
                case 't' -> action = Action.TRACK;
                case 'T' -> action = Action.TRACK_PREFIX;
                case 'h' -> action = Action.HELP;
                case 'b' -> showsBytes = true;
                case 'q' -> quiet = true;
                case JSON -> json = true;
                case 'm' -> map = map(option.required());
                case 'p' -> {
                    action = Action.LOAD;
                    argument = option.required();
                }
                default -> {
                    action = Action.CLEAR;
                    argument = clearTarget(option.required());
                }
            }
        }
        return checked(new CmapctlOptions(action, map, argument, quiet, showsBytes, json, getopt.operands()));
    }

    private static CmapMap map(String name) throws CommandFailure {
        return switch (name) {
            case "default", "icmap" -> CmapMap.ICMAP;
            case "stats" -> CmapMap.STATS;
            default -> throw new CommandFailure("invalid map name, must be 'default', 'icmap' or 'stats'");
        };
    }

    private static String clearTarget(String target) throws CommandFailure {
        if (!CLEAR_TARGETS.contains(target)) {
            throw new CommandFailure("argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'");
        }
        return target;
    }

    private static CmapctlOptions checked(CmapctlOptions options) throws CommandFailure {
        switch (options.action) {
            case GET, DELETE, DELETE_PREFIX, TRACK, TRACK_PREFIX -> {
                if (options.operands.isEmpty()) {
                    throw new CommandFailure("Expected key after options");
                }
            }
            case SET -> {
                if (options.operands.size() < 3) {
                    throw new CommandFailure("At least 3 parameters are expected for set");
                }
            }
            default -> {} // any operands are valid
        }
        return options;
    }
}
