package carousel.service.maglev.internal.keepalived;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Searches a script for actions that have another effect under a node than under keepalived. It matches patterns and
 * parses no language, so it can miss an action, or report one that is never executed.
 */
final class ScriptText {
    /** Ends a pattern's match at a command's end. The bound keeps the search fast on very long lines. */
    private static final String SAME_COMMAND = "[^;&|>]{0,200}";

    private static final String STOP = "(?i:\\b(stop|restart|disable|mask|terminate|p?kill(all|proc)?)\\b)";
    private static final String READ_ONLY_PATH = "[\"']?/(etc|usr|boot)/(?!local/|corosync/|carousel/)";

    private static final Pattern STOPS = Pattern.compile(STOP);
    private static final Pattern ASSIGNED_PATH = Pattern.compile("\\b(\\w{1,64})=[\"']?(/[\\w./-]{1,100})");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w{1,64})}?");
    private static final Pattern MESSAGE = Pattern.compile("\\b(echo|printf|logger)\\s[^;&|>`(]*+");
    private static final Pattern WORD = Pattern.compile("[^\\s;&|<>()`\"'=,]++");

    enum Finding {
        STOPS_KEEPALIVED(
                STOP + SAME_COMMAND + "(keepalive(?!d?/)|\\$\\{?PPID)|keepalived\\s++" + STOP,
                "seems to stop keepalived, which no longer moves the addresses. Let a check exit with status 1"
                        + " instead, and track it without a weight."),
        NAMES_KEEPALIVED(
                "(?<![\\w-])(?<!/etc/|/log/)(\\[?k]?eepalived(\\.service|\\.pid|\\.data)?|vrrp\\.pid)(?![\\w/.-])",
                "refers to keepalived, which no longer runs. Check whether it depends on that process."),
        USES_TMP(
                "(?<![\\w.])(-[A-Za-z])?/(var/)?tmp(?![\\w.-])",
                "uses /tmp or /var/tmp. The node's unit has its own (PrivateTmp), without the files and sockets of"
                        + " other programs. Use /run instead."),
        WRITES_SYSTEM_FILES(
                "(>|\\b(tee|touch|rm|mkdir)\\s" + SAME_COMMAND + "(?<=\\s)|\\bsed\\s+-i.{0,200}\\s)\\s*+"
                        + READ_ONLY_PATH + "|\\b(cp|mv|ln)\\s" + SAME_COMMAND + "\\s" + READ_ONLY_PATH
                        + "[^\\s;&|]*+\\s*+($|[;&|])",
                "writes to /etc, /usr or /boot, which the node's sandbox denies. Add the directory to ReadWritePaths"
                        + " of corosync.service."),
        NEEDS_PRIVILEGES(
                "(?<![\\w.-])(u?mount|modprobe|drbdadm|nsenter|ip\\s+netns)\\s++[^|]",
                "needs mounts, namespaces or kernel modules, which the node's sandbox denies. Move that into a systemd"
                        + " unit, or turn the sandbox off.");

        private final Pattern pattern;
        private final String consequence;

        Finding(String pattern, String consequence) {
            this.pattern = Pattern.compile(pattern);
            this.consequence = consequence;
        }

        /** Returns the rest of a sentence whose subject is the script. */
        String consequence() {
            return consequence;
        }
    }

    /** The lines without comments and messages, and with the values of the variables that hold a path. */
    private final List<String> lines = new ArrayList<>();

    ScriptText(String text) {
        Map<String, String> paths = new HashMap<>();
        for (String line : text.replace('\u00a0', ' ').lines().toList()) {
            String code = VARIABLE.matcher(withoutComment(line))
                    .replaceAll(use -> Matcher.quoteReplacement(paths.getOrDefault(use.group(1), use.group())));
            ASSIGNED_PATH.matcher(code).results().forEach(found -> paths.put(found.group(1), found.group(2)));
            lines.add(code.contains("xargs") ? code : MESSAGE.matcher(code).replaceAll(" "));
        }
    }

    private static String withoutComment(String line) {
        if (line.stripLeading().startsWith("#")) {
            return "";
        }
        int comment = line.indexOf(" #", Math.max(line.lastIndexOf('"'), line.lastIndexOf('\'')));
        return comment < 0 ? line : line.substring(0, comment);
    }

    /** Returns the number of the first line with each finding. */
    Map<Finding, Integer> findings() {
        Map<Finding, Integer> found = new EnumMap<>(Finding.class);
        for (int i = 0; i < lines.size(); i++) {
            for (Finding finding : Finding.values()) {
                if (finding.pattern.matcher(lines.get(i)).find()) {
                    found.putIfAbsent(finding, i + 1);
                }
            }
        }
        // The name may reach the command that stops the process through a variable or a pipe.
        if (lines.stream().anyMatch(STOPS.asPredicate())) {
            Integer line = found.remove(Finding.NAMES_KEEPALIVED);
            if (line != null) {
                found.putIfAbsent(Finding.STOPS_KEEPALIVED, line);
            }
        }
        return found;
    }

    /** Returns the words of each line. */
    List<List<String>> words() {
        return lines.stream()
                .map(line ->
                        WORD.matcher(line).results().map(MatchResult::group).toList())
                .toList();
    }
}
