package carousel.config.internal.grammar;

import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ConfigurationProblem.Speaker;
import carousel.api.node.ExitStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gathers what is wrong, so that one reading reports everything. */
public final class Problems {
    /** More than anybody reads; a file of another kind altogether does not fill the memory. */
    static final int MAX_PROBLEMS = 1000;

    private static final String PARSE_ERROR = "parse error in config: ";

    private final String file;
    private final List<ConfigurationProblem> problems = new ArrayList<>();

    /** Problems that depend on the release of Corosync, which may be named later than their lines. */
    private final List<Deferred> deferred = new ArrayList<>();

    private record Deferred(int position, ReleaseRule rule, ConfigurationProblem problem) {}

    /** What a reader of the file should know: behind the problems if there are any, else warnings. */
    private final List<String> notes = new ArrayList<>();

    /** The section that each note about an unknown section names. */
    private final Map<String, String> sectionsByNote = new HashMap<>();

    /** How many would not be, if a bundle came that offers what is asked for. */
    private int awaitingProviderCount;

    /** Exit status of the first problem, as a daemon ends with it. */
    private int exitStatus = ExitStatus.CONFIGURATION;

    public Problems(String file) {
        this.file = file;
    }

    /** A problem of one line. */
    void atLine(String lineFile, int line, String text) {
        add(ExitStatus.CONFIGURATION, new ConfigurationProblem(lineFile, line, text, ""));
    }

    /** A problem of one line for some releases; null for none. */
    void deferAtLine(String lineFile, int line, @Nullable ReleaseRule rule) {
        if (rule != null) {
            deferred.add(new Deferred(
                    problems.size(), rule, new ConfigurationProblem(lineFile, line, rule.errorMessage(), "")));
        }
    }

    /** A problem of the whole file for some releases; null for none. */
    public void defer(@Nullable ReleaseRule rule) {
        if (rule != null) {
            deferred.add(new Deferred(
                    problems.size(), rule, new ConfigurationProblem(file, 0, rule.errorMessage(), PARSE_ERROR)));
        }
    }

    /** Decides what the release refuses, and what is a warning. */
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

    /** A problem that Corosync prints with {@code parse error in config:} before it. */
    public void invalid(String text) {
        add(ExitStatus.CONFIGURATION, new ConfigurationProblem(file, 0, text, PARSE_ERROR));
    }

    /** A problem that Corosync prints as it is. */
    public void plain(String text) {
        add(ExitStatus.CONFIGURATION, new ConfigurationProblem(file, 0, text, ""));
    }

    /** Adds a {@link #plain} problem that a bundle which is not there would solve. */
    public void awaitingProvider(String text) {
        int before = problems.size();
        plain(text);
        awaitingProviderCount += problems.size() - before;
    }

    /** A problem of the section {@code logging}. */
    public void logging(String text) {
        add(ExitStatus.LOGGING, new ConfigurationProblem(file, 0, text, PARSE_ERROR));
    }

    /** A problem that the quorum service finds when it starts; {@code provider} is whom it wanted to start. */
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

    /** A sentence that is no reason to refuse the file, but may explain one. */
    public void note(String message) {
        if (notes.size() < MAX_PROBLEMS && !notes.contains(message)) {
            notes.add(message);
        }
    }

    /** Adds a {@link #note} on one line. */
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

    /** Removes the notes about the sections that {@code totem.extra_sections} lists, which may come after them in the file. */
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

    /** Takes over the first problem of another reading, if it has one. */
    public void addFirstOf(Problems others) {
        if (!others.problems.isEmpty()) {
            add(others.exitStatus, others.problems.get(0));
        }
    }

    public boolean isEmpty() {
        return problems.isEmpty();
    }

    public void throwIfAny() throws ConfigurationException {
        if (!problems.isEmpty()) {
            List<ConfigurationProblem> all = new ArrayList<>(problems);
            notes.forEach(note -> all.add(new ConfigurationProblem(file, 0, note, "")));
            throw new ConfigurationException(exitStatus, all, awaitingProviderCount == problems.size());
        }
    }
}
