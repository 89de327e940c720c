package carousel.shell.internal.cfgtool;

import carousel.text.command.CommandFailure;
import carousel.text.command.Getopt;
import carousel.text.command.Getopt.LongOption;
import java.util.List;

/**
 * The parsed options of corosync-cfgtool(8). If several actions are given, the last one wins.
 *
 * @param action the action to run
 * @param brief {@code -b}
 * @param force {@code --force}
 * @param json {@code --json}
 * @param nodeId the argument of {@code -k} or {@code -a}; otherwise 0
 */
record CfgtoolOptions(Action action, boolean brief, boolean force, boolean json, int nodeId) {
    private static final char FORCE = 'f'; // --force and --json have no short form
    private static final char JSON = 'j';

    private static final List<LongOption> NAMES = List.of(
            new LongOption("if", 'i'),
            new LongOption("status", 's'),
            new LongOption("nodes", 'n'),
            new LongOption("brief", 'b'),
            new LongOption("reload", 'R'),
            new LongOption("reopen", 'L'),
            new LongOption("kill", 'k'),
            new LongOption("address", 'a'),
            new LongOption("shutdown", 'H'),
            new LongOption("force", FORCE),
            new LongOption("help", 'h'),
            new LongOption("json", JSON));

    enum Action {
        /** Shows this node's links. */
        LINKS,
        /** Shows the other nodes and the links to them. */
        NODES,
        /** Makes all nodes reload their configuration. */
        RELOAD,
        REOPEN,
        KILL,
        /** Shows a node's addresses. */
        ADDRESSES,
        SHUTDOWN,
        USAGE
    }

    static CfgtoolOptions parse(List<String> arguments) throws CommandFailure {
        Action action = Action.USAGE;
        boolean brief = false;
        boolean force = false;
        boolean json = false;
        int nodeId = 0;
        for (Getopt.Option option :
                Getopt.parse("cfgtool", "i:snbRLk:a:hH", NAMES, arguments).options()) {
            switch (option.letter()) {
                case 's' -> action = Action.LINKS;
                case 'n' -> action = Action.NODES;
                case 'b' -> brief = true;
                case 'R' -> action = Action.RELOAD;
                case 'L' -> action = Action.REOPEN;
                case 'k' -> {
                    nodeId = option.nodeId();
                    action = Action.KILL;
                }
                case 'a' -> {
                    nodeId = option.nodeId();
                    action = Action.ADDRESSES;
                }
                case 'H' -> action = Action.SHUTDOWN;
                case FORCE -> force = true;
                case JSON -> json = true;
                case 'h' -> action = Action.USAGE;
                default -> {} // corosync-cfgtool also ignores -i
            }
        }
        return new CfgtoolOptions(action, brief, force, json, nodeId);
    }
}
