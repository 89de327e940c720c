package carousel.cluster.internal.store;

import carousel.text.value.Booleans;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The section {@code restored} of corosync.conf. From it, the supervisors of a rebuilt cluster take their first fencing
 * token and the singletons that must not start.
 */
public final class RestoredSection {
    private static final String PATH = "restored";

    private final Backup backup;
    private final Backup.Modes modes;

    public RestoredSection(Backup backup) {
        this.backup = backup;
        Backup.Modes saved = backup.modes();
        modes = saved != null
                ? saved
                : new Backup.Modes(singletons(backup.current().text()), List.of());
    }

    /** Returns the names of a file's singletons. One with an invalid name cannot start, and is left out. */
    public static List<String> singletons(ConfigText text) {
        return text.sections("sam.application").stream()
                .filter(section ->
                        Booleans.parse(section.value("singleton").orElse("no")).orElse(true))
                .flatMap(section -> section.value("name").stream())
                .filter(name -> name.matches("[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}"))
                .toList();
    }

    /** Returns why this time cannot order the new fencing tokens after the old ones, if the backup shows that. */
    public Optional<String> clockProblem(long nowMillis) {
        return nowMillis >= backup.origin().timeMillis()
                ? Optional.empty()
                : Optional.of("The clock of this machine shows " + Instant.ofEpochSecond(nowMillis / 1000)
                        + ", but the backup is from " + backup.origin().time()
                        + ". Set the clock, because the fencing tokens of singletons depend on it.");
    }

    /** Appends the section to a revision, instead of that of an earlier restore. */
    public Revision addTo(Revision revision, long nowMillis) throws ClusterException {
        StringBuilder section = new StringBuilder("\n" + PATH + " {\n");
        section.append("    # Each node reads this once. \"carousel cluster status\" shows the present modes.\n");
        section.append("    time: " + Math.max(nowMillis, backup.origin().timeMillis()) + "\n");
        appendNames(section, "disabled", modes.disabled());
        appendNames(section, "frozen", modes.frozen());
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes(removeFrom(revision).text().bytes().array());
        file.writeBytes(Bytes.of(section + "}\n").array());
        try {
            return revision.with(ConfigText.parse(new Bytes(file.toByteArray())));
        } catch (IOException e) {
            throw new ClusterException("Cannot add the section " + PATH + " to corosync.conf: " + e.getMessage());
        }
    }

    /** Gives each name a key of its own, because the length of a line is limited. */
    private static void appendNames(StringBuilder section, String mode, List<String> names) {
        for (int index = 0; index < names.size(); index++) {
            section.append("    " + mode + "_" + index + ": " + names.get(index) + "\n");
        }
    }

    /** Removes the section of an earlier restore, so that a rollback cannot bring its modes back. */
    public static Revision removeFrom(Revision revision) {
        ConfigText text = revision.text();
        while (!text.sections(PATH).isEmpty()) {
            text = text.without(text.sections(PATH).get(0));
        }
        return revision.with(text);
    }

    /** Returns a line for each singleton that will not start by itself. */
    public List<String> notices() {
        String state = backup.modes() == null
                ? " is disabled, because the backup does not record whether it was."
                : " stays disabled.";
        List<String> notices = new ArrayList<>();
        modes.disabled().forEach(name -> notices.add(notice(name, state, "enable")));
        modes.frozen().forEach(name -> notices.add(notice(name, " stays frozen.", "unfreeze")));
        return notices;
    }

    private static String notice(String name, String state, String command) {
        return "Singleton " + name + state + " To start it, run \"carousel cluster " + command + " " + name + "\".";
    }
}
