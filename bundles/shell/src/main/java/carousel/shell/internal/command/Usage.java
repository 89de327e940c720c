package carousel.shell.internal.command;

/**
 * The help texts of the node's commands, in the format of {@link carousel.text.command.CommandSyntax}. The tools that
 * replace Corosync's pass their options to {@link carousel.text.command.Getopt} directly, because their order matters.
 */
public final class Usage {
    public static final String CMAPCTL = """
            Reads and writes cmap keys, like corosync-cmapctl.

            Usage:
              cmapctl [OPTIONS] [CMAP_KEY...]   Print all keys, or those with these prefixes.
              cmapctl [-s] CMAP_KEY TYPE VALUE  With -s, set a key.

            TYPE is i8, u8, i16, u16, i32, u32, i64, u64, flt, dbl, str or bin. For bin, VALUE is a file name,
            or - for standard input. Each line of the file for -p is "KEY TYPE VALUE" to set a key, "^KEY" to
            delete it, or "^^PREFIX" to delete all keys with a prefix.

            Tracking polls the statistics every 1.5 s.

            Options:
              -g              Print the given keys.
              -s              Set a key.
              -d              Delete the given keys.
              -D              Delete all keys with the given prefixes.
              -t              Track the changes of a key.
              -T              Track the changes of all keys with a prefix.
              -p FILE         Set and delete the keys that a file lists.
              -m icmap|stats  Select the configuration and runtime state (default), or the statistics.
              -C knet|ipc|totem|schedmiss|all
                              Reset statistics. This implies -m stats.
              -b              Show binary values.
              -q              With -g, print only the values.
              --json          Print JSON; when tracking, one object per line.

            Examples:
              cmapctl totem. nodelist.
              cmapctl -s totem.token u32 5000
              cmapctl -m stats -t stats.srp.mcast_tx
              cmapctl -m stats --json stats.knet.""";

    public static final String CFGTOOL = """
            Shows links, reloads the configuration or stops nodes, like corosync-cfgtool.

            Usage:
              cfgtool [OPTIONS]

            -R exits with 7 if this node rejects the file. Unlike "shutdown --force", -H --force still notifies
            the clients and waits for their responses.

            Options:
              -s, --status          Show the status of this node's links.
              -b, --brief           With -s, show a brief status.
              -n, --nodes           Show the connected nodes and their links.
              -a, --address NODEID  Show the IP addresses of a node.
              -R, --reload          Make all nodes reload corosync.conf.
              -L, --reopen          Reopen this node's log files.
              -k, --kill NODEID     Make a node exit immediately.
              -H, --shutdown        Shut down this node cleanly.
              --force               With -H, ignore the vetoes of clients.
              -i, --if ADDRESS      Accepted and ignored, as by corosync-cfgtool.
              --json                With -s, -n, -a and -R, print JSON.

            Examples:
              cfgtool -s
              cfgtool -n --json
              cfgtool -R""";

    public static final String CPGTOOL = """
            Lists the process groups and their members, like corosync-cpgtool.

            Usage:
              cpgtool [OPTIONS]

            Options:
              -n            Print only the names of the groups.
              -d DELIMITER  Separate the fields with this character.
              -e            Do not escape unprintable characters in group names.
              --json        Print JSON.

            Examples:
              cpgtool
              cpgtool -d:
              cpgtool --json""";

    public static final String QUORUMTOOL = """
            Shows quorum and changes votes, like corosync-quorumtool.

            Usage:
              quorumtool [OPTIONS]

            -v, -e and -f work only if votequorum is the quorum provider.

            Options:
              -s         Show the quorum status. Exits with 0 if quorate, and with 2 if not.
              -m         Show the quorum status after each change.
              -l         List the nodes.
              -a         Show all names or addresses of each node.
              -p         With -s or -l, print machine-readable output.
              -H         Show node ids in hexadecimal.
              -i         Show IP addresses instead of names.
              -o a|n|i   Order the nodes by address (default), name or id.
              -v VOTES   Change the votes of a node.
              -n NODEID  Select the node for -v (default: this node).
              -e VOTES   Change the expected votes of the cluster.
              -f         Unregister the quorum device by force. This is dangerous.
              -V         Show the version.
              --json     With -s and -l, print JSON; with -m, one object per line.

            Examples:
              quorumtool
              quorumtool -l -o n
              quorumtool -e 3
              quorumtool -m --json""";

    public static final String KEYGEN = """
            Generates a cluster key, like corosync-keygen.

            Usage:
              keygen [OPTIONS]

            The key is for totem.crypto_cipher and totem.crypto_hash. Only the owner can read the file. Copy
            the same key to every node.

            Exit status: 1 usage error or unreadable random source, 2 cannot create the file, 3 cannot set its
            permissions, 4 cannot write it, 5 cannot close it.

            Options:
              -k, --key-file FILE     Write to this file (default: /etc/corosync/authkey).
              -r, --random-file FILE  Read the random bytes from this file (default: /dev/urandom).
              -s, --size BYTES        Set the length of the key, 128 to 4096 (default: 256).
              -l, --less-secure       Accepted and ignored, as by corosync-keygen.

            Examples:
              keygen
              keygen -s 1024 -k /tmp/authkey""";

    public static final String RING = """
            Shows the ring's state, id, members and counters, as seen by this node.

            Usage:
              ring

            Options:
              --json  Print JSON.

            Examples:
              ring --json""";

    public static final String LINKS = """
            Shows the addresses, state, latency, MTU and traffic of each link.

            Usage:
              links [NODE[/LINK]...]

            NODE is an id or a name, and selects the links to that node. LINK selects one by its number.

            Options:
              --json  Print JSON.

            Examples:
              links
              links node2
              links node2/0 3/1 --json""";

    public static final String PROVIDERS = """
            Lists the transports, crypto and compression models, and cluster services.

            Usage:
              providers

            It shows their bundles and which are in use, followed by the deployed bundles.
            If the provider of a deployed bundle is unused, it says why.

            Options:
              --json  Print JSON.

            Examples:
              providers --json""";

    public static final String SERVICES = """
            Lists the cluster services with their ids, bundles and states.

            Usage:
              services

            States:
              attached      The service is running in the node.
              spare         Another service has the same id. This one takes over when that one stops.
              not attached  The configuration does not use the service, or it failed.
              no service    Its bundle is stopped, or one of its dependencies is missing.

            Options:
              --json  Print JSON.

            Examples:
              services --json""";

    public static final String DOCTOR = """
            Diagnoses the connectivity between the nodes, and lists the problems of the cluster.

            Usage:
              doctor

            Works without quorum. Exits with 0 if it finds no fault, and with 2 if it finds one.

            Options:
              --json  Print JSON.

            Examples:
              doctor --json""";

    public static final String QUARANTINE = """
            Lists or releases the nodes that are kept out of the ring as unreliable.

            Usage:
              quarantine                   List the quarantined nodes.
              quarantine release NODE|all  Release a node early. NODE is an id or a name.

            Options:
              --json  Print JSON.

            Examples:
              quarantine release node3""";

    public static final String WATCH = """
            Shows the ring, members, quorum, message rates and links continuously.

            Usage:
              watch [OPTIONS]

            On a terminal, the page is redrawn at each interval and whenever a member, a link or quorum
            changes. Press any key to exit. Otherwise, one page is printed per interval.

            Options:
              -i, --interval SECONDS  Set the time between updates, 0.1 to 3600 (default: 1).
              -c, --count COUNT       Exit after this number of intervals.
              --json                  Print a line of JSON per interval, with counters instead of rates.

            Examples:
              watch
              watch --interval 10 --count 6
              watch --json --count 1""";

    public static final String CPG = """
            Lists, joins and watches process groups, and sends messages to them.

            Usage:
              cpg [groups] [--json]             List the groups.
              cpg members GROUP [--json]        List the members of a group.
              cpg join|leave GROUP              Join or leave a group.
              cpg send GROUP TEXT...            Send a message.
              cpg watch GROUP [COUNT] [--json]  Print messages and membership changes, up to COUNT messages.

            Options:
              --json  Print JSON; for watch, one object per line.

            Examples:
              cpg watch chat
              cpg send chat hello""";

    public static final String RELOAD = """
            Reloads corosync.conf on all nodes, and prints the changes on this node.

            Usage:
              reload

            It waits up to 100 s for the applications that the change stops, and prints a warning for each kill.
            It changes nothing if this node's file has a mistake, or names a credential that cannot be used.
            It also exits with 1 if a change needs a restart, if this host cannot run a changed application, or if an
            application is still stopping.

            Examples:
              reload""";

    public static final String KILL = """
            Makes a node exit immediately, without leaving the ring cleanly.

            Usage:
              kill NODE [REASON...]

            NODE is a name or an id. That node logs the reason. The command waits until the ring has changed.

            Examples:
              kill db3 its disk is failing""";

    public static final String SHUTDOWN = """
            Shuts down this node cleanly.

            Usage:
              shutdown [--force]

            Clients such as Pacemaker can veto the shutdown.
            The command waits until the supervised applications have stopped, and prints a warning for each kill.

            Options:
              --force  Do not ask the clients.

            Examples:
              shutdown""";

    private Usage() {}
}
