package carousel.service.sam.internal.host;

import carousel.common.process.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The user and primary group of an application, from the system's user database. */
public record Account(String name, int userId, int groupId, String home, String shell) {
    /** The {@code PATH} of a clean environment. */
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final long LOOKUP_TIMEOUT_MILLIS = 5000;
    private static final int NOT_FOUND_STATUS = 2;
    private static final int PASSWD_FIELDS = 7;
    private static final int GROUP_FIELDS = 4;

    /** Looks up a user, and a group unless it is empty. Uses {@code getent}, which also knows LDAP and other sources. */
    static Account find(String user, String group) throws IOException {
        String[] fields = lookUp("passwd", "user", user, PASSWD_FIELDS);
        String groupId = group.isEmpty() ? fields[3] : lookUp("group", "group", group, GROUP_FIELDS)[2];
        return new Account(
                fields[0],
                Integer.parseUnsignedInt(fields[2]),
                Integer.parseUnsignedInt(groupId),
                fields[5],
                fields[6]);
    }

    private static String[] lookUp(String database, String kind, String key, int fieldCount) throws IOException {
        String subject = "its " + kind + " " + key;
        Program.Result getent;
        try {
            getent = Program.of(List.of("getent", database, key))
                    .discardErrors()
                    .run(Duration.ofMillis(LOOKUP_TIMEOUT_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the lookup of " + subject + " was interrupted", e);
        }
        if (getent.timedOut()) {
            throw new IOException(subject + " was not found within " + LOOKUP_TIMEOUT_MILLIS + " ms");
        }
        String[] fields = getent.output().strip().split(":", -1);
        // Compare the result with the key, because getent truncates a number: 4294967296 would be root.
        if (fields.length == fieldCount && (!key.matches("[0-9]+") || key.equals(fields[2]))) {
            return fields;
        }
        int status = getent.status();
        throw new IOException(subject
                + (status == 0 || status == NOT_FOUND_STATUS
                        ? " does not exist on this node"
                        : " cannot be looked up, because getent exited with status " + status));
    }

    /** Returns the effective id of this process. {@code kind} is {@code Uid} or {@code Gid}. */
    private static int ownId(String kind) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
            if (line.startsWith(kind + ":")) {
                return Integer.parseUnsignedInt(line.split("\\s+", -1)[2]);
            }
        }
        throw new IOException("/proc/self/status has no " + kind);
    }

    public static boolean isNodeRoot() throws IOException {
        return ownId("Uid") == 0;
    }

    boolean isOfNode() throws IOException {
        return userId == ownId("Uid") && groupId == ownId("Gid");
    }

    /** Returns a command prefix that switches to this account. If that fails, it exits without running the command. */
    List<String> switchCommand() {
        return List.of(
                "setpriv",
                "--reuid=" + Integer.toUnsignedString(userId),
                "--regid=" + Integer.toUnsignedString(groupId),
                "--init-groups",
                "--");
    }

    /** Returns the clean environment of this user. */
    Map<String, String> environment() {
        return Map.of("PATH", PATH, "HOME", home, "USER", name, "LOGNAME", name, "SHELL", shell, "LANG", "C.UTF-8");
    }
}
