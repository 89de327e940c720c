package carousel.shell.internal.command;

/** The help texts of the commands. */
public final class Usage {
    public static final String CMAPCTL = """
            usage:  cmapctl [-b] [-DdghsqTt] [-C what] [-p filename] [-m map] [--json] [params...]

                -b show binary values

                -m select map to use
                      The default map is 'icmap', which contains the configuration and the node's runtime state.
                      The map 'stats' contains statistics of the ring, links and connections.

                --json print one JSON object; when tracking changes, print one object per line

            Set key:
                cmapctl -s key_name type value

                where type is one of ([i|u][8|16|32|64] | flt | dbl | str | bin)
                for bin, value is file name (or - for stdin)

            Clear stats:
                cmapctl -C [knet|ipc|totem|schedmiss|all]
                The 'stats' map is implied

            Load settings from a file:
                cmapctl -p filename

                the format of the file is:
                [^[^]]<key_name>[ <type> <value>]
                Keys prefixed with single caret ('^') are deleted (see -d).
                Keys (actually prefixes) prefixed with double caret ('^^') are deleted by prefix (see -D).
                <type> and <value> are optional (not checked) in above cases.
                Other keys are set (see -s) so both <type> and <value> are required.

            Delete key:
                cmapctl -d key_name...

            Delete multiple keys with prefix:
                cmapctl -D key_prefix...

            Get key:
                cmapctl [-b] -g key_name...

            Quiet mode, values only:
                cmapctl [-b] -q -g key_name...

            Display all keys:
                cmapctl [-b]

            Display keys with prefix key_name:
                cmapctl [-b] key_name...

            Track changes on keys with key_name:
                cmapctl [-b] -t key_name

            Track changes on keys with key prefix:
                cmapctl [-b] -T key_prefix

            Examples:
                cmapctl totem. nodelist.
                cmapctl -s totem.token u32 5000
                cmapctl -m stats -t stats.srp.mcast_tx
                cmapctl -m stats --json stats.knet.""";

    public static final String CFGTOOL = """
            cfgtool [[-i <interface ip>] [-b] -s] [-n] [-R] [-L] [-k nodeid] [-a nodeid] [-h] [-H [--force]] [--json]

            A tool for displaying and configuring active parameters of the node.
            options:
            	-i	Accepted and ignored, as by corosync-cfgtool.
            	-s	Displays the status of the current links on this node.
            	-n	Displays the status of the connected nodes and their links.
            	-b	Displays the brief status of the current links on this node when used with -s.
            	-R	Tell all nodes in this cluster to reload corosync.conf.
            	-L	Tell this node to reopen all logging files.
            	-k	Kill a node identified by node id.
            	-a	Display the IP address(es) of a node
            	-h	Print basic usage.
            	-H	Shutdown this node cleanly.
            		--force will shut it down regardless of vetos
            	--json	With -s, -n, -a and -R: print one JSON object instead of lines.

            Examples:
                cfgtool -s
                cfgtool -n --json
                cfgtool -R""";

    public static final String CPGTOOL = """
            cpgtool [-n] [-d <delimiter>] [-e] [-h] [--json]

            A tool for listing process groups and their members.
            options:
            	-n	only display all existing group names
            	-d	delimiter between fields
            	-e	don't escape unprintable characters in group name
            	-h	display this help
            	--json	print one JSON object instead of lines

            Examples:
                cpgtool
                cpgtool -d:
                cpgtool --json""";

    public static final String QUORUMTOOL = """
            usage:
            quorumtool <options>

              options:

              -s             show quorum status; exits with 0 if quorate and with 2 if not
              -m             show quorum status after each change
              -a             show all names or addresses for each node
              -l             list nodes
              -p             when used with -s or -l, generates machine parsable output
              -v <votes>     change the number of votes for a node (*)
              -n <nodeid>    optional nodeid of node for -v
              -e <expected>  change expected votes for the cluster (*)
              -H             show nodeids in hexadecimal rather than decimal
              -i             show node IP addresses instead of the resolved name
              -o <a|n|i>     order by [a] IP address (default), [n] name, [i] nodeid
              -f             forcefully unregister a quorum device *DANGEROUS* (*)
              -h             show this help text
              -V             show version and exit
              --json         with -s and -l: print one JSON object; with -m: one object per line

              (*) Starred items only work if votequorum is the quorum provider

              Examples:
                quorumtool
                quorumtool -l -o n
                quorumtool -e 3
                quorumtool -m --json""";

    public static final String KEYGEN = """
            keygen [-k <keyfile>] [-r <randomfile>] [-s <size>] [-l] [-h]

            Generates the cluster key for totem.crypto_cipher and totem.crypto_hash. Only the owner can read the file.
            Copy the same key to every node.
            options:
            	-k, --key-file=<file>	write to this file instead of /etc/corosync/authkey
            	-r, --random-file=<file>	read random bytes from this file instead of /dev/urandom
            	-s, --size=<bytes>	length of the key, 128 to 4096, default 256
            	-l, --less-secure	not used, kept only for compatibility
            	-h, --help	display this help

            Exit status: 1 usage error or unreadable random source, 2 cannot create the file,
            3 cannot set its permissions, 4 cannot write it, 5 cannot close it.

            Examples:
                keygen
                keygen -s 1024 -k /tmp/authkey""";

    public static final String RING = """
            ring [--json] [-h]
            Shows the ring's state, id, members and counters, as seen by this node.

            options:
                --json  print one JSON object instead of lines
                -h      display this help

            Examples:
                ring
                ring --json""";

    public static final String LINKS = """
            links [--json] [-h] [NODE|NODE/LINK...]
            Shows each link's addresses, state, latency, MTU, data traffic, and how often it came up and went down.

            options:
                NODE         show only the links to this node, given by id or name
                NODE/LINK    show only the link with this number to that node
                --json       print one JSON object instead of a table
                -h           display this help

            Examples:
                links
                links node2
                links node2/0 3/1 --json""";

    public static final String PROVIDERS = """
            providers [--json] [-h]
            Lists the transports, compression models, crypto models and cluster services with their bundles,
            and shows which are in use.

            options:
                --json  print one JSON object instead of a table
                -h      display this help

            Examples:
                providers
                providers --json""";

    public static final String SERVICES = """
            services [--json] [-h]
            Lists the cluster services with their id, name, description, bundle and state:
                attached        the service is running in the node
                standing by     another service has the same id; this one takes over when that one stops
                not attached    the configuration does not use the service, or it failed
                no service      its bundle is stopped, or one of its dependencies is missing

            options:
                --json  print one JSON object instead of a table
                -h      display this help

            Examples:
                services
                services --json""";

    public static final String SAM = """
            sam [--json] [-h]
            sam start|stop|fail NAME
            Lists the supervised applications, or starts or stops one. "fail" kills an application and marks
            it as failed.

            options:
                --json  print one JSON object instead of a table
                -h      display this help

            Examples:
                sam
                sam stop savings""";

    public static final String DOCTOR = """
            doctor [--json] [-h]

            Diagnoses the connectivity between the nodes, and names faulty nodes and links. Works without quorum.
            Exits with 0 if it finds no fault, and with 2 if it finds one.

            options:
                --json  print one JSON object instead of text
                -h      display this help

            Examples:
                doctor
                doctor --json""";

    public static final String QUARANTINE = """
            quarantine [--json] [-h]
            quarantine release NODE|all

            Lists the nodes that stay out of the ring because they were flapping or slow, or releases one of them
            early. NODE is an id or a name.

            options:
                --json  print one JSON object instead of a table
                -h      display this help

            Examples:
                quarantine
                quarantine release node3""";

    public static final String WATCH = """
            watch [--interval SECONDS] [--count N] [--json] [-h]
            Shows the ring, members, quorum, message rates and links continuously. On a terminal, the page is
            redrawn at each interval and whenever a member, a link or quorum changes; press any key to exit.
            Otherwise, one page is printed per interval.

            options:
                --interval SECONDS  time between updates, 0.1 to 3600, default 1
                --count N           exit after N intervals; by default, run until interrupted
                --json              print a line of JSON for each interval, with counters instead of rates
                -h                  display this help

            Examples:
                watch
                watch --interval 10 --count 6
                watch --json --count 1""";

    private Usage() {}
}
