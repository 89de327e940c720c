package carousel.cluster.internal.command;

import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The syntax of {@code carousel cluster}, shared by the node's command and by the program for new machines. */
final class ClusterSyntax {
    static final String HELP = """
            Creates a cluster and changes its configuration on all nodes.

            Usage:
              cluster init [--cluster-name NAME] [--tokens COUNT] [--nodeid ID] [--if-needed] [--json]
                  Create an encrypted one-node cluster on this machine, and print join commands.
              cluster join ADDRESS TOKEN [--witness] [--replace] [--nodeid ID] [--if-needed] [--json]
                  Add this machine to a cluster. With the TOKEN "-", read it from standard input.
              cluster token [--revoke] [--replace] [--json]
                  Print a new join command.
              cluster [status] [--wait] [--check] [--json]
                  Show quorum, nodes, links and services, and the problems with their remedies.
              cluster ok-to-stop [NODE] [--prove] [--json]
                  Say what stops if NODE (default: this node) stops. Exit with 0 if quorum and all
                  services are safe, and with 2 if they are not or if that is unknown.
              cluster stop [--json]
                  Stop the applications of all nodes, and then the nodes.
              cluster remove NODE... [--dry-run] [--overwrite] [--yes] [--json]
                  Stop other nodes and remove them.
              cluster add-link NODE=ADDRESS... [--transport NAME] [--dry-run] [--overwrite] [--yes] [--json]
                  Add a link, with an address for every node.
              cluster remove-link NUMBER [--dry-run] [--overwrite] [--yes] [--json]
                  Remove a link.
              cluster rotate-key [--dry-run] [--overwrite] [--yes] [--json]
                  Replace the cluster key.
              cluster apply FILE [--dry-run] [--overwrite] [--yes] [--json]
                  Make FILE the corosync.conf of all nodes, unless it is a copy of an older version. A FILE
                  without a nodelist keeps the cluster's. With "-", read standard input.
              cluster edit [--dry-run] [--overwrite] [--yes] [--json]
                  Edit corosync.conf with $EDITOR, and apply it unless another change came first.
              cluster history [--json]
                  List the last 50 configurations, with time, node and user.
              cluster diff [OLD] [NEW] [--json]
                  Compare versions or files. Show the last change, or compare OLD with the current version.
              cluster rollback [VERSION] [--dry-run] [--overwrite] [--yes] [--json]
                  Restore the settings of VERSION, or undo the last change. The nodes and the key stay.
              cluster backup FILE [--overwrite] [--json]
                  Write the configuration and its history, without the cluster key, to a private file.
              cluster restore FILE [NODE=ADDRESSES...] [--keep-key] [--json]
                  Rebuild a lost cluster from a backup, beginning with this machine, and print join commands.
              cluster standby|unstandby [NODE] [--json]
                  Move singletons and floating addresses off NODE (default: this node) and drain its
                  backends, or bring it back. Stopping a service's last server needs --force.
              cluster move SINGLETON [NODE] [--clear] [--json]
                  Move a singleton to NODE, which becomes its preferred node. If the move fails, the
                  singleton returns. With --force, try a node that seems to lack something.
              cluster disable|enable SINGLETON [--json]
                  Stop a singleton on all nodes, or let it run again. "enable --force" also starts one that
                  waits for the maintenance modes of a node whose supervisor does not respond.
              cluster freeze|unfreeze SINGLETON [--json]
                  Neither restart nor move a singleton, or supervise it again.
              cluster adopt [ADDRESS] [TOKEN]
                  Manage a running node of an existing cluster. The first node needs no token.

            A change is validated on all running nodes and needs a majority of the nodes. A change of votes or
            members also needs quorum. A node that is down catches up when it returns.
            Open UDP port 5405 and TCP ports 5420 and 5421 between the nodes.
            The setup commands init, join and restore need no running node.

            Options:
              --cluster-name NAME       Name the cluster (default: carousel).
              --tokens COUNT            Print this many join commands (default: 2).
              --nodeid ID               Give this node this id (default: the next one).
              --if-needed               Succeed if this machine is already such a member, and start its
                                        service if that is stopped.
              --name NAME               Setup: name this node (default: the host name).
              --address ADDRESSES       Setup: use these addresses, one per link, separated by commas.
              -c, --configuration FILE  Setup: write this corosync.conf, and do not start the service.
              --no-start                Setup: do not enable and start corosync.service.
              --port PORT               Setup, adopt: use this TCP port and the next (default: 5420).
              --ttl SECONDS             init, restore, token: let tokens expire after this time (default: 900).
              --transport NAME          Use this knet_transport for the new link (default: udp).
              --witness                 Join as a node that only votes and relays, and cannot make changes.
              --replace                 Take the place of the stopped node of this name, with its id and address.
              --keep-key                Restore the key in a backup of release 0.8.0 or earlier, instead of a new one.
              --revoke                  Invalidate all tokens of this node instead.
              --wait                    Wait up to 60 s until all running nodes are current, or fail.
              --check                   Report like a Nagios plugin: exit with 0 (OK), 1 (warning),
                                        2 (critical) or 3 (unknown).
              --prove                   First make the moves that would prove a spare for each singleton.
              --clear                   Forget the preferred node instead.
              --dry-run                 Validate the change and show its effect, but do not make it.
              --overwrite               Replace files that were edited by hand, and keep backups. backup:
                                        replace a FILE that is not a backup.
              -y, --yes                 Do not ask before a change that interrupts a service.
              --force                   Setup: replace an existing configuration. remove, history, diff,
                                        backup: proceed without a majority. Any change, join, stop:
                                        accept the risk that it reported, such as a missing quorum.
              --json                    Print JSON.

            Examples:
              cluster init --cluster-name shop --address 192.0.2.1
              cluster add-link node1=198.51.100.1 node2=198.51.100.2
              cluster apply new.conf --dry-run
              cluster rollback 12
              cluster standby node2
              cluster remove node3""";

    /** The subcommands that need no running node. */
    static final List<String> SETUP = List.of("init", "join", "restore");

    /** The subcommands of the options for which the usage lines are too short. */
    private static final Map<String, List<String>> SUBCOMMANDS = Map.of(
            "--name",
            SETUP,
            "--address",
            SETUP,
            "--configuration",
            SETUP,
            "--no-start",
            SETUP,
            "--port",
            List.of("init", "join", "restore", "adopt"),
            "--ttl",
            List.of("init", "restore", "token"));

    private ClusterSyntax() {}

    static CommandLine parse(String... arguments) throws CommandFailure {
        CommandLine line = CommandLine.parse(HELP, arguments);
        for (Map.Entry<String, List<String>> option : SUBCOMMANDS.entrySet()) {
            if (!line.isHelp()
                    && line.has(option.getKey())
                    && !option.getValue().contains(line.subcommand())) {
                throw line.usageError(option.getKey() + " applies only to " + String.join(", ", option.getValue()));
            }
        }
        return line;
    }

    static int port(CommandLine line) throws CommandFailure {
        return (int) line.number("--port", 1, 65_534, Revision.DEFAULT_PORT);
    }

    /** Returns the requested node id, or 0 if there is none. */
    static int nodeId(CommandLine line) throws CommandFailure {
        return line.has("--nodeid") ? (int) line.number("--nodeid", 1, ListedNode.MAX_ID, 1) : 0;
    }

    static Duration tokenLifetime(CommandLine line) throws CommandFailure {
        return Duration.ofSeconds(line.number("--ttl", 1, 86_400, 900));
    }

    static String describe(Duration time) {
        return time.toMinutes() >= 2 ? time.toMinutes() + " minutes" : time.toSeconds() + " s";
    }

    /** Removes control characters from text that may come from a file or another node, but keeps its lines. */
    static String printable(String text) {
        return text.lines().map(Printable::of).collect(Collectors.joining("\n"));
    }
}
