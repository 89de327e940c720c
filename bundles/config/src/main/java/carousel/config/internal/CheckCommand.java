package carousel.config.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.config.FailureDetection;
import carousel.api.transport.TransportProvider;
import carousel.config.internal.check.LinkSections;
import carousel.config.internal.check.SatelliteFile;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.grammar.Release;
import carousel.config.internal.installation.MissingBundles;
import carousel.config.internal.installation.NodeInstallation;
import carousel.config.internal.installation.SettingsFileCheck;
import carousel.config.internal.installation.Validators;
import carousel.text.command.CommandFailure;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program behind {@code carousel check}: reads corosync.conf as {@code corosync -t} does, checks it against the bundles of the distribution,
 * checks the settings files, and names every problem. It needs only this bundle and the API on its class path.
 */
public final class CheckCommand {
    private static final int USAGE_ERROR = 1;

    private static final Pattern UNKNOWN_TRANSPORT =
            Pattern.compile("knet_transport .* '([^']+)', " + LinkSections.NO_PROVIDER);

    private static final String USAGE = """
            carousel check [--node NAME] [--transport NAME]... [FILE]
            Checks corosync.conf and the settings files of this distribution, and reports all problems.
            It first starts Java with the node's options, and loads the native libraries that a node needs.
            It does not start a node or change any file.

              FILE                the corosync.conf to check (default: /etc/corosync/corosync.conf)
              -c FILE             the same, in Corosync's syntax
              --node NAME         check as the node with this name (default: the host name)
              --transport NAME    also accept this knet_transport, as if a bundle provided it
              --etc DIRECTORY, --deploy DIRECTORY, --state DIRECTORY
                                  the directories of the node, as for carousel-node
              --strict            exit with status 8 if there is a warning
              -t                  only warn about the mistakes that "corosync -t" accepts, as "carousel-node -t" does

            The check fails if a node could not start with the file, for a settings file that it would reject, and for a
            mistake in the sections quorum, sam, satellites, maglev, nozzle and resources.
            Unknown keys, applications that this host cannot run, and other mistakes in settings files are warnings.
            A transport, crypto model or compression model that no bundle offers is an error.
            With encryption, the key file must exist. With logfile, its directory must exist.
            The check does not verify that the node's addresses belong to this machine.
            Exit status: 0 valid, 1 usage error, 7 invalid section logging, 8 any other error in the files,
            20 this host or Java cannot run a node.
            """;

    private final CorosyncConfigurationReader reader;
    private final Path home;
    private final PrintStream output;
    private final PrintStream errors;
    private final List<String> warnings = new ArrayList<>();

    /** The mistakes that fail the check although {@code corosync -t} accepts them. */
    private final List<String> mistakes = new ArrayList<>();

    /** @param home the directory of the distribution */
    CheckCommand(CorosyncConfigurationReader reader, Path home, PrintStream output, PrintStream errors) {
        this.reader = reader;
        this.home = home;
        this.output = output;
        this.errors = errors;
    }

    /** Exits with the status of the check. The system property {@code carousel.home} names the distribution. */
    public static void main(String[] arguments) {
        PrintStream errors = new PrintStream(System.err, true, Charset.defaultCharset());
        Path home = Path.of(System.getProperty("carousel.home", "")).toAbsolutePath();
        System.exit(new CheckCommand(new CorosyncConfigurationReader(), home, System.out, errors).run(arguments));
    }

    int run(String... arguments) {
        CheckOptions options;
        try {
            options = CheckOptions.parse(home, arguments);
        } catch (CommandFailure e) {
            errors.println(e.message() + " (see \"carousel check --help\")");
            return USAGE_ERROR;
        }
        if (options.isHelp()) {
            output.print(USAGE);
            return 0;
        }
        try {
            check(options);
        } catch (ConfigurationException e) {
            printProblems(e);
            printFindings(options);
            ConfigurationProblem first = e.problems().get(0);
            return exitWith(e.exitStatus(), first.line() > 0 ? first.file() + ":" + first.line() : first.file());
        }
        printFindings(options);
        boolean mistakesFail = options.isStrict() || !options.hasCorosyncStatus();
        if ((options.isStrict() && !warnings.isEmpty()) || (mistakesFail && !mistakes.isEmpty())) {
            return exitWith(ExitStatus.CONFIGURATION, options.file().toString());
        }
        errors.println("Corosync Cluster Engine exiting normally");
        return 0;
    }

    private void check(CheckOptions options) throws ConfigurationException {
        NodeInstallation installation = new NodeInstallation(options.directories(), warnings::add);
        try (Validators validators = new Validators(installation)) {
            try {
                checkConfiguration(options, installation, validators);
            } finally {
                warnings.addAll(
                        SettingsFileCheck.run(installation, validators, options.file(), options.node(), mistakes::add));
            }
        }
    }

    private void checkConfiguration(CheckOptions options, NodeInstallation installation, Validators validators)
            throws ConfigurationException {
        Set<String> transports = installation.offers(TransportProvider.NAMESPACE, "name");
        transports.addAll(options.transports());
        transports.forEach(reader::offerTransport);
        if (!installation.has(SatelliteFile.BUNDLE)) {
            reader.expectRingMember();
        }
        ClusterConfiguration configuration = reader.check(options.file(), options.node());
        warnings.addAll(configuration.warnings());
        checkStart(options);
        MissingBundles missing = new MissingBundles(installation, configuration);
        warnings.addAll(missing.warnings(transports));
        List<String> failures = new ArrayList<>(missing.errors());
        warnings.addAll(validators.ofSections(configuration, failures::add, mistakes::add));
        if (missing.usesKnet() && usesDefaultEncryption(configuration.keys())) {
            output.println("note: the file has no crypto_cipher and no crypto_hash, so this node does not encrypt."
                    + " Corosync releases after " + Release.NEWEST + " encrypt by default, so they cannot form a ring"
                    + " with this node. Set crypto_cipher and crypto_hash, or put the version of your Corosync"
                    + " daemons in " + Release.KEY + ".");
        }
        Problems problems = new Problems(options.file().toString());
        failures.forEach(problems::plain);
        problems.throwIfAny();
        if (missing.usesKnet()) {
            output.println("note: failure detection is " + FailureDetection.explain(configuration) + ".");
        }
    }

    /** Finds the problems that would prevent the node from starting although {@code corosync -t} accepts them. */
    private void checkStart(CheckOptions options) {
        try {
            reader.read(options.file(), options.node());
        } catch (ConfigurationException e) {
            for (ConfigurationProblem problem : e.problems()) {
                warnings.remove(problem.text());
                // The package's scripts of this and of earlier releases search for these words.
                mistakes.add("a node would fail to start with this file: " + problem);
            }
        }
    }

    private static boolean usesDefaultEncryption(Map<String, String> keys) {
        return !keys.containsKey("totem.crypto_cipher")
                && !keys.containsKey("totem.crypto_hash")
                && !keys.containsKey(Release.KEY)
                && !"on".equals(keys.get("totem.secauth"));
    }

    private void printProblems(ConfigurationException failure) {
        failure.problems().forEach(errors::println);
        failure.problems().stream()
                .map(problem -> UNKNOWN_TRANSPORT.matcher(problem.text()))
                .filter(Matcher::find)
                .map(matcher -> "use --transport " + matcher.group(1) + " to check as if a bundle offered it")
                .distinct()
                .forEach(errors::println);
    }

    private void printFindings(CheckOptions options) {
        mistakes.forEach(mistake -> errors.println((options.hasCorosyncStatus() ? "warning: " : "") + mistake));
        warnings.forEach(warning -> errors.println("warning: " + warning));
    }

    private int exitWith(int status, String location) {
        errors.println("Corosync Cluster Engine exiting with status " + status + " at " + location + ".");
        return status;
    }
}
