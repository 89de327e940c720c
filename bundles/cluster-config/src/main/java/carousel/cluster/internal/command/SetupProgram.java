package carousel.cluster.internal.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.AdmissionRequest.Kind;
import carousel.cluster.internal.net.JoinClient;
import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.net.LocalAddresses;
import carousel.cluster.internal.net.Tokens;
import carousel.cluster.internal.protocol.ConfiguredVotes;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.Restoration;
import carousel.cluster.internal.store.Backup;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.LocalDisk;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.RestoredSection;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import carousel.common.certificate.NodeIdentity;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * The program behind {@code carousel cluster init}, {@code join} and {@code restore}. It runs without a node or an OSGi
 * framework.
 */
public final class SetupProgram {
    private static final Path DEFAULT_CONFIGURATION = Path.of("/etc/corosync/corosync.conf");

    private final CommandLine line;
    private final InstalledDistribution installation;
    private final NodeStore store;
    private final String keyFile;
    private final String name;
    private final boolean startsService;
    private final NodeIdentity identity = NodeIdentity.generate();
    private final String user = Caller.userOfProcess(System.getenv());

    /** The lines that --json collects instead of printing them. */
    private final List<String> messages = new ArrayList<>();

    private SetupProgram(CommandLine line, InstalledDistribution installation) throws ClusterException {
        this.line = line;
        this.installation = installation;
        Path file = line.value("--configuration")
                .map(Path::of)
                .orElse(DEFAULT_CONFIGURATION)
                .toAbsolutePath()
                .normalize();
        if (file.getParent() == null || !file.toString().matches("[^{}\\p{Cntrl}]+")) {
            throw new ClusterException(
                    "--configuration needs the path of a file, without braces or control characters.");
        }
        store = new NodeStore(new LocalDisk(), file);
        keyFile = file.equals(DEFAULT_CONFIGURATION)
                ? ""
                : file.resolveSibling("authkey").toString();
        name = ListedNode.checkName(line.value("--name").orElse(shortName(hostName())));
        startsService = !line.has("--configuration") && !line.has("--no-start") && installation.hasService();
    }

    /** Exits with 0 on success and 1 otherwise. The system property {@code carousel.home} names the distribution. */
    public static void main(String[] arguments) {
        try {
            CommandLine line = ClusterSyntax.parse(arguments);
            if (line.isHelp() || !ClusterSyntax.SETUP.contains(line.subcommand())) {
                System.out.println(ClusterSyntax.HELP);
                System.exit(line.isHelp() || arguments.length == 0 ? 0 : 1);
            }
            new SetupProgram(line, new InstalledDistribution(Path.of(System.getProperty("carousel.home", "")))).run();
        } catch (ClusterException | CommandFailure e) {
            System.err.println(ClusterSyntax.printable(String.valueOf(e.getMessage())));
            System.exit(1);
        }
    }

    private void print(String text) {
        if (line.isJson()) {
            messages.add(text);
        } else {
            System.out.println(ClusterSyntax.printable(text));
        }
    }

    private void printJson(String result, Revision revision, int nodeId, List<String> commands) {
        if (line.isJson()) {
            record Outcome(
                    String result,
                    String cluster,
                    long configVersion,
                    String node,
                    int id,
                    boolean witness,
                    boolean started,
                    List<String> commands,
                    List<String> messages) {}
            System.out.println(Json.text(new Outcome(
                    result,
                    revision.text().clusterName(),
                    revision.text().version(),
                    revision.name(nodeId),
                    nodeId,
                    revision.isWitness(nodeId),
                    startsService,
                    commands,
                    messages)));
        }
    }

    private void run() throws ClusterException, CommandFailure {
        MemberState state = line.has("--if-needed") && !store.isSetupUnfinished() ? store.load() : null;
        if (state != null) {
            keep(new ExistingMember(store, state));
            return;
        }
        checkUnconfigured();
        try {
            Files.createDirectories(store.directory());
            Files.setPosixFilePermissions(store.directory(), PosixFilePermissions.fromString("rwx------"));
            try (FileChannel lock = FileChannel.open(
                    store.directory().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (lock.tryLock() == null) {
                    throw new ClusterException(
                            "Another \"carousel cluster init\", \"join\" or \"restore\" is running on this machine.");
                }
                checkUnconfigured(); // Another process may have finished since the first check.
                switch (line.subcommand()) {
                    case "init" -> init();
                    case "restore" -> restore();
                    default -> join();
                }
            }
        } catch (IOException e) {
            throw new ClusterException(LocalDisk.failure("write", store.directory(), e)
                            .reason() + " Run the command as root, or choose another file with --configuration.");
        }
    }

    /** Handles a repeated command. It may have been interrupted before it started the service. */
    private void keep(ExistingMember member) throws ClusterException, CommandFailure {
        member.check(line, line.subcommand().equals("join") ? readToken() : null, givenAddresses());
        boolean starts = startsService && !installation.isServiceEnabledAndActive();
        if (starts) {
            installation.startService("start");
        }
        print("This machine is already " + member.describe() + ". "
                + (starts ? "Enabled and started corosync.service." : "It is unchanged."));
        printJson(
                starts ? "started" : "unchanged",
                member.state().committed(),
                member.node().id(),
                List.of());
    }

    private JoinToken readToken() throws ClusterException {
        String text = line.operands().get(1);
        try {
            return JoinToken.parse(
                    text.equals("-")
                            ? Objects.requireNonNullElse(
                                    new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine(), "")
                            : text);
        } catch (IOException e) {
            throw new ClusterException("Cannot read the token from standard input: " + e.getMessage() + ".");
        }
    }

    private void checkUnconfigured() throws ClusterException {
        if (Files.exists(store.stateFile())) {
            OtherManagers.checkFiles(store, NodeStore.keyFile(keyFile));
        } else {
            OtherManagers.check(store, NodeStore.keyFile(keyFile));
        }
        if (line.has("--force") || store.isSetupUnfinished()) {
            return;
        }
        if (Files.exists(store.stateFile())) {
            throw new ClusterException("This machine already belongs to a cluster. Start its node, and see \"carousel "
                    + "cluster status\". To replace its configuration, remove it from that cluster or "
                    + "use --force. With --if-needed, a repeated command succeeds.");
        }
        boolean isReal = Files.exists(store.configuration())
                && store.currentText().filter(InitialConfiguration::isExample).isEmpty();
        if (isReal || Files.exists(NodeStore.keyFile(keyFile))) {
            throw new ClusterException((isReal ? store.configuration() : NodeStore.keyFile(keyFile))
                    + " already exists. To manage the existing cluster, use \"carousel cluster adopt\"."
                    + " To replace the file and keep a backup, use --force.");
        }
    }

    private void init() throws ClusterException, CommandFailure {
        long tokenCount = line.number("--tokens", 0, Tokens.MAX_VALID, 2);
        Duration lifetime = ClusterSyntax.tokenLifetime(line);
        List<String> addresses = line.has("--address") ? givenAddresses() : List.of(LocalAddresses.choose());
        int nodeId = Math.max(1, ClusterSyntax.nodeId(line));
        ConfigText text = InitialConfiguration.create(
                        line.value("--cluster-name").orElse("carousel"), UUID.randomUUID(), name, addresses)
                .with(ListedNode.PATH, "nodeid", Integer.toString(nodeId));
        Revision revision = Revision.first(
                        NodeStore.localText(text, keyFile),
                        Bytes.random(new SecureRandom(), Revision.KEY_BYTES),
                        new ClusterMember(nodeId, identity.fingerprint(), ClusterMember.Role.VOTER),
                        ClusterSyntax.port(line))
                .with(Origin.now(name, user, "init"));
        checkUsable(revision, name, addresses);
        List<String> notices = write(revision, nodeId, false);
        Tokens tokens = new Tokens(store, System::currentTimeMillis);
        List<String> commands = new ArrayList<>();
        while (commands.size() < tokenCount) {
            commands.add(tokens.issue(identity.fingerprint(), lifetime).command("join", revision, nodeId));
        }
        print("Created cluster \"" + text.clusterName() + "\" with node " + name + " (id " + nodeId + ") at "
                + String.join(", ", addresses) + ".");
        notices.forEach(this::print);
        start(name);
        print("Open UDP port 5405" + (addresses.size() > 1 ? " to " + (5404 + addresses.size()) : "")
                + " and TCP ports " + revision.port() + " and " + revision.joinPort() + " between the nodes.");
        if (!commands.isEmpty()) {
            print("Run one of these commands on each new machine. Each works once, for "
                    + ClusterSyntax.describe(lifetime) + ":");
            commands.forEach(command -> print("    " + command));
        }
        print("\"carousel cluster token\" prints another join command.");
        printJson("created", revision, nodeId, commands);
    }

    private void restore() throws ClusterException, CommandFailure {
        Duration lifetime = ClusterSyntax.tokenLifetime(line);
        Backup backup = Backup.load(Path.of(line.operands().get(0)));
        List<String> assignments =
                new ArrayList<>(line.operands().subList(1, line.operands().size()));
        if (line.has("--address")) {
            assignments.add(name + "=" + String.join(",", givenAddresses()));
        }
        int port =
                line.has("--port") ? ClusterSyntax.port(line) : backup.current().port();
        Revision restored = Edits.restore(backup.current(), assignments, name, identity.fingerprint(), port);
        ListedNode node = ListedNode.named(restored.text(), name);
        Restoration restoration = line.has("--keep-key")
                ? Restoration.withSavedKey(restored)
                : Restoration.withNewKey(restored, Bytes.random(new SecureRandom(), Revision.KEY_BYTES));
        Origin origin = Origin.now(node.name(), user, "restore");
        RestoredSection singletons = new RestoredSection(backup);
        Revision revision =
                singletons.addTo(restoration.revision(), origin.timeMillis()).with(origin);
        Optional<String> clockProblem = singletons.clockProblem(origin.timeMillis());
        if (clockProblem.isPresent() && !line.has("--force")) {
            throw new ClusterException(clockProblem.get() + " If the backup's time is wrong, use --force.");
        }
        clockProblem.ifPresent(problem -> print("Warning: " + problem));
        if (!LocalAddresses.areLocal(node.addresses().values())) {
            throw new ClusterException("This machine does not have the address of " + node.name() + " ("
                    + String.join(", ", node.addresses().values()) + "). Choose another node with --name, or give the"
                    + " new address of every node that has one, as in " + node.name() + "=ADDRESS.");
        }
        checkUsableUnlessForced(
                revision, node.name(), List.copyOf(node.addresses().values()));
        List<String> notices = write(revision, node.id(), backup.isAdopted());
        installSecrets(JoinSecrets.NONE, revision, node, notices);
        RevisionHistory history = new RevisionHistory(store);
        history.add(RestoredSection.removeFrom(backup.current()));
        for (Revision earlier : backup.earlier()) {
            if (earlier.sequence() >= RevisionHistory.oldestSequence(revision)) {
                history.add(RestoredSection.removeFrom(earlier));
            }
        }
        Tokens tokens = new Tokens(store, System::currentTimeMillis);
        List<String> commands = new ArrayList<>();
        for (int id : revision.nodeIds()) {
            if (id != node.id() && commands.size() < Tokens.MAX_VALID) {
                commands.add(tokens.issue(identity.fingerprint(), lifetime).command("join", revision, node.id())
                        + " --replace --name " + quoted(revision.name(id)));
            }
        }
        print("Restored cluster \"" + revision.text().clusterName() + "\" on " + node.name() + " (id " + node.id()
                + ") from the backup of config_version "
                + backup.current().text().version() + " at "
                + backup.origin().time() + ".");
        restoration.notices().forEach(this::print);
        singletons.notices().forEach(this::print);
        notices.forEach(this::print);
        start(node.name());
        if (!commands.isEmpty()) {
            print("The cluster has quorum when a majority has joined. Run each command on the machine that it names,"
                    + " within " + ClusterSyntax.describe(lifetime) + ":");
            commands.forEach(command -> print("    " + command));
            print("\"carousel cluster token --replace\" prints another such command.");
        }
        printJson("restored", revision, node.id(), commands);
    }

    private void join() throws ClusterException, CommandFailure {
        int nodeId = ClusterSyntax.nodeId(line);
        boolean replaces = line.has("--replace");
        boolean isWitness = line.has("--witness");
        Kind previewKind = replaces ? Kind.PREVIEW_REPLACE : isWitness ? Kind.PREVIEW_WITNESS : Kind.PREVIEW;
        Kind kind = replaces ? Kind.REPLACE : isWitness ? Kind.JOIN_WITNESS : Kind.JOIN;
        List<String> addresses = givenAddresses();
        AdmissionReply reply;
        try (JoinClient client =
                new JoinClient(line.operands().get(0), ClusterSyntax.port(line), readToken(), identity)) {
            if (addresses.isEmpty() && !replaces) {
                addresses = List.of(client.localAddress());
            }
            Revision preview = client.request(previewKind, name, addresses, "", user, false, nodeId)
                    .granted();
            ListedNode listed = ListedNode.named(preview.text(), name);
            if (nodeId != 0 && nodeId != listed.id()) {
                throw new ClusterException(listed.name() + " would have the id " + listed.id() + ", not " + nodeId
                        + (replaces ? ", because a replacement keeps the id." : "."));
            }
            if (isWitness && !listed.isWitness()) {
                throw new ClusterException(listed.name()
                        + " is not a witness, and a replacement keeps the role. Run \"carousel cluster remove "
                        + listed.name() + "\" on a server, and join without --replace.");
            }
            if (replaces && !LocalAddresses.areLocal(listed.addresses().values())) {
                throw new ClusterException(Edits.otherAddress(listed));
            }
            addresses = List.copyOf(listed.addresses().values());
            if (replaces) {
                // Reusing an old machine also needs --force, which must not skip the checks of the machine.
                checkHostNameAndPorts(preview, listed.name(), addresses);
                checkUsableUnlessForced(preview, listed.name(), addresses);
            } else {
                checkUsable(preview, listed.name(), addresses);
            }
            reply = client.request(kind, name, addresses, "", user, line.has("--force"), nodeId);
        }
        Revision revision = reply.granted();
        ListedNode node = ListedNode.named(revision.text(), name);
        List<String> notices = write(revision, node.id(), reply.isAdopted());
        installSecrets(reply.secrets(), revision, node, notices);
        print((replaces ? "Rejoined" : "Joined") + " cluster \""
                + revision.text().clusterName() + "\" as " + (node.isWitness() ? "witness " : "node ") + node.name()
                + " (id " + node.id() + ") at "
                + String.join(", ", addresses) + ".");
        notices.forEach(this::print);
        if (replaces) {
            print("If the old disk may still be read, run \"carousel cluster rotate-key\".");
        } else if (ConfiguredVotes.isTwoNode(revision.text())) {
            print("quorum.two_node is removed when a third node gets its vote.");
        }
        start(node.name());
        if (startsService) {
            print(installation.awaitVote());
        } else {
            print("The node gets its vote when it is in the ring. \"carousel cluster status --wait\" waits for that.");
            ConfiguredVotes.advice(Edits.promote(revision, node.id()).text()).ifPresent(this::print);
        }
        printJson("joined", revision, node.id(), List.of());
    }

    private List<String> givenAddresses() throws ClusterException {
        List<String> addresses = line.values("--address").stream()
                .flatMap(value -> Arrays.stream(value.split(",", -1)))
                .map(String::strip)
                .toList();
        if (addresses.size() > ListedNode.MAX_LINKS) {
            throw new ClusterException("A node can have at most " + ListedNode.MAX_LINKS + " addresses.");
        }
        for (String address : addresses) {
            LocalAddresses.resolve(ListedNode.checkAddress(address));
        }
        return addresses;
    }

    /**
     * A backup cannot be edited, and a restored cluster rejects changes until its nodes are replaced. A mistake in the
     * configuration must therefore not prevent either step.
     */
    private void checkUsableUnlessForced(Revision revision, String nodeName, List<String> addresses)
            throws ClusterException {
        try {
            checkUsable(revision, nodeName, addresses);
        } catch (ClusterException e) {
            if (!line.has("--force")) {
                throw new ClusterException(e.reason() + "\nTo write the files anyway, use --force.");
            }
            print("Warning: " + e.reason().replace(" Nothing was changed.", ""));
        }
    }

    /** Checks that a node could start here with this revision, before anything is changed on any machine. */
    private void checkUsable(Revision revision, String nodeName, List<String> addresses) throws ClusterException {
        checkHostNameAndPorts(revision, nodeName, addresses);
        Path candidate = store.configuration().resolveSibling(".corosync.conf.new");
        Path candidateKey = store.directory().resolve("candidate-key");
        try {
            store.disk().write(candidateKey, new Bytes(new byte[Revision.KEY_BYTES]), NodeStore.PRIVATE);
            store.disk()
                    .write(
                            candidate,
                            NodeStore.localText(revision.text(), candidateKey.toString())
                                    .bytes(),
                            NodeStore.PRIVATE);
            installation.check(candidate, nodeName);
        } finally {
            store.disk().delete(candidate);
            store.disk().delete(candidateKey);
        }
    }

    private void checkHostNameAndPorts(Revision revision, String nodeName, List<String> addresses)
            throws ClusterException {
        for (ListedNode node : ListedNode.all(revision.text())) {
            // The service finds its entry by the host name before it considers the addresses.
            if (startsService
                    && !nodeName.equals(hostName())
                    && !node.name().equals(nodeName)
                    && shortName(node.name()).equals(shortName(hostName()))) {
                throw new ClusterException("This machine has the same host name as the node " + node.name()
                        + ". Change it with hostnamectl first.");
            }
        }
        boolean isStoppedLater = startsService && Files.exists(store.stateFile());
        for (String address : isStoppedLater ? List.<String>of() : addresses) {
            checkPortIsFree(address, revision.port());
            checkPortIsFree(address, revision.joinPort());
        }
    }

    private static void checkPortIsFree(String address, int port) throws ClusterException {
        try {
            new ServerSocket(port, 1, LocalAddresses.resolve(address).get(0)).close();
        } catch (IOException e) {
            throw new ClusterException("Cannot listen on TCP port " + port + " of " + address + ": " + e.getMessage()
                    + ". Stop the node or program that uses it.");
        }
    }

    /**
     * Writes the files, and returns notices about backups. Once corosync.conf exists, a starting node can do the rest.
     */
    private List<String> write(Revision revision, int nodeId, boolean isAdopted) throws ClusterException {
        if (startsService) {
            installation.stopService();
        }
        List<String> notices = new ArrayList<>();
        store.disk().delete(store.tokenFile());
        new RevisionHistory(store).clear();
        // The new files must not inherit the owners of the old ones.
        for (Path file : List.of(store.stateFile(), store.configuration(), NodeStore.keyFile(keyFile))) {
            store.moveAside(file, ".backup")
                    .ifPresent(backup -> notices.add("Saved the previous " + file + " as " + backup + "."));
        }
        store.setAdopted(isAdopted);
        MemberState state = store.save(
                MemberState.initial(new MemberState.Local(nodeId, keyFile, new Bytes(identity.encode())), revision));
        store.install(state, notices::add);
        return notices;
    }

    /** Adds a notice instead of failing, because the node already is a member, and can start without a join secret. */
    private void installSecrets(JoinSecrets secrets, Revision revision, ListedNode node, List<String> notices) {
        try {
            store.install(secrets, revision.text(), notices::add);
        } catch (ClusterException e) {
            notices.add("Warning: " + e.reason());
        }
        for (String file : node.isWitness() ? List.<String>of() : JoinSecrets.files(revision.text())) {
            if (!Files.exists(Path.of(file))) {
                notices.add("Warning: this node serves no satellite without the join secret " + file
                        + ". Copy that file from a parent or a satellite, and run \"carousel reload\".");
            }
        }
    }

    private void start(String nodeName) throws ClusterException {
        if (startsService) {
            installation.startService("restart");
            print("Enabled and started corosync.service.");
        } else {
            print("Start the node:\n    " + quoted(installation.program("carousel")) + " node -c "
                    + quoted(store.configuration().toString()) + " --node " + quoted(nodeName));
        }
    }

    private static String quoted(String argument) {
        return argument.matches("[\\w./-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }

    private static String shortName(String hostName) {
        return hostName.replaceFirst("\\..*", "");
    }

    private static String hostName() throws ClusterException {
        Path file = Path.of("/proc/sys/kernel/hostname");
        try {
            return String.join("", Files.readAllLines(file));
        } catch (IOException e) {
            throw LocalDisk.failure("read", file, e);
        }
    }
}
