package carousel.config.internal.grammar;

import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ConfigurationProblem.Speaker;
import carousel.api.internal.ExitStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the errors and notes of a configuration, so that all of them are reported together. */
public final class Problems {
    /** The maximum number of errors, and of notes. It limits memory use if the file is not a configuration at all. */
    static final int MAX_PROBLEMS = 1000;

    private static final String PARSE_ERROR = "parse error in config: ";

    private final String file;
    private final List<ConfigurationProblem> problems = new ArrayList<>();

    /** Problems that depend on the Corosync release, which the file may specify on a later line. */
    private final List<Deferred> deferred = new ArrayList<>();

    private record Deferred(int position, ReleaseRule rule, ConfigurationProblem problem) {}

    /** Additional hints. They are printed after the errors, or as warnings if there are no errors. */
    private final List<String> notes = new ArrayList<>();

    /** Maps each note about an unknown section to the name of that section. */
    private final Map<String, String> sectionsByNote = new HashMap<>();

    /** The number of problems that deploying a missing provider would solve. */
    private int awaitingProviderCount;

    /** The number of problems that an address for the local node's host name would solve. */
    private int awaitingHostNameCount;

    /** The exit status that Corosync uses for the first problem. */
    private int exitStatus = ExitStatus.CONFIGURATION;

    public Problems(String file) {
        this.file = file;
    }

    void atLine(String lineFile, int line, String text) {
        add(ExitStatus.CONFIGURATION, new ConfigurationProblem(lineFile, line, text, ""));
    }

    /** Adds a release-dependent problem for one line, unless the rule is null. */
    void deferAtLine(String lineFile, int line, @Nullable ReleaseRule rule) {
        if (rule != null) {
            deferred.add(new Deferred(
                    problems.size(), rule, new ConfigurationProblem(lineFile, line, rule.errorMessage(), "")));
        }
    }

    /** Adds a release-dependent problem for the whole file, unless the rule is null. */
    public void defer(@Nullable ReleaseRule rule) {
        if (rule != null) {
            deferred.add(new Deferred(
                    problems.size(), rule, new ConfigurationProblem(file, 0, rule.errorMessage(), PARSE_ERROR)));
        }
    }

    /** Turns each deferred problem into an error or a warning, or drops it, depending on the release. */
    public void applyRelease(Release release) {
        int inserted = 0;
        for (Deferred entry : deferred) {
            if (!release.isAtLeast(entry.rule.first())) {
                continue;
            }
            ConfigurationProblem problem = entry.problem;
            if (release.isNamed()) {
                int position = entry.position + inserted++;
                problems.add(position, problem);
                exitStatus = position == 0 ? ExitStatus.CONFIGURATION : exitStatus;
            } else if (problem.line() > 0) {
                noteAtLine(problem.file(), problem.line(), entry.rule.warning());
            } else {
                note(entry.rule.warning());
            }
        }
        deferred.clear();
    }

    /** Adds an error that Corosync prints with the prefix {@code parse error in config:}. */
    public void invalid(String text) {
        add(ExitStatus.CONFIGURATION, new ConfigurationProblem(file, 0, text, PARSE_ERROR));
    }

    /** Adds an error that Corosync prints without a prefix. */
    public void plain(String text) {
        add(ExitStatus.CONFIGURATION, new ConfigurationProblem(file, 0, text, ""));
    }

    /** Adds a {@link #plain} error that deploying a provider would solve. */
    public void awaitingProvider(String text) {
        int before = problems.size();
        plain(text);
        awaitingProviderCount += problems.size() - before;
    }

    /** Runs code that adds errors, and records that an address for the local node's host name would solve them. */
    public void awaitingHostName(Runnable report) {
        int before = problems.size();
        report.run();
        awaitingHostNameCount += problems.size() - before;
    }

    /** Adds an error in the section {@code logging}, which has its own exit status. */
    public void logging(String text) {
        add(ExitStatus.LOGGING, new ConfigurationProblem(file, 0, text, PARSE_ERROR));
    }

    /** Adds the two lines that Corosync logs when a quorum provider fails to start. */
    public void quorum(String provider, String reason) {
        service(Speaker.QUORUM, "Quorum provider: " + provider + " failed to initialize.");
        service(Speaker.SERV, "Service engine 'corosync_quorum' failed to load for reason '" + reason + "'");
    }

    private void service(Speaker speaker, String text) {
        add(ExitStatus.SERVICE, new ConfigurationProblem(file, 0, text, "", speaker));
    }

    /** Adds the problems and notes of another check. */
    public void addAll(Problems others) {
        others.problems.forEach(problem -> add(others.exitStatus, problem));
        awaitingProviderCount += others.awaitingProviderCount;
        others.notes.forEach(this::note);
    }

    private void add(int status, ConfigurationProblem problem) {
        if (problems.isEmpty()) {
            exitStatus = status;
        }
        if (problems.size() < MAX_PROBLEMS && !problems.contains(problem)) {
            problems.add(problem);
        }
    }

    /** Adds a note, which does not reject the file but may explain an error. */
    public void note(String message) {
        if (notes.size() < MAX_PROBLEMS && !notes.contains(message)) {
            notes.add(message);
        }
    }

    /** Adds a {@link #note} that refers to a line of the file. */
    void noteAtLine(String lineFile, int line, String message) {
        note(lineFile + ":" + line + ": " + message);
    }

    /** Adds a {@link #note} on the line that opens an unknown section. */
    void noteSection(String section, String lineFile, int line, String message) {
        if (notes.size() < MAX_PROBLEMS) {
            sectionsByNote.put(lineFile + ":" + line + ": " + message, section);
            noteAtLine(lineFile, line, message);
        }
    }

    /** Drops the "unknown section" notes for sections listed in {@code totem.extra_sections}. Call after parsing. */
    public void acceptExtraSections(ConfigurationKeys keys) {
        List<String> extra = List.of(keys.text(SpellingCheck.EXTRA_SECTIONS, "").split("[ ,\t]+", -1));
        sectionsByNote.forEach((note, section) -> {
            if (extra.contains(section)) {
                notes.remove(note);
            }
        });
    }

    public List<String> notes() {
        return notes;
    }

    public boolean isEmpty() {
        return problems.isEmpty();
    }

    public void throwIfAny() throws ConfigurationException {
        if (!problems.isEmpty()) {
            List<ConfigurationProblem> all = new ArrayList<>(problems);
            notes.forEach(note -> all.add(new ConfigurationProblem(file, 0, note, "")));
            throw new ConfigurationException(
                    exitStatus,
                    all,
                    awaitingProviderCount > 0 && awaitingProviderCount + awaitingHostNameCount == problems.size(),
                    awaitingHostNameCount == problems.size());
        }
    }
}
