package carousel.config.internal;

import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;

import carousel.config.internal.Verdicts.Verdict;
import java.util.ArrayList;
import java.util.List;

/** The files that {@code corosync -t} rejects in 3.1.10 and accepts in 3.1.7. */
final class ReleaseVerdicts {
    /** A line of each file that may name a release. */
    static final String RELEASE = "# release";

    private final List<Verdict> verdicts = new ArrayList<>();

    private ReleaseVerdicts() {}

    static List<Verdict> all() {
        ReleaseVerdicts table = new ReleaseVerdicts();
        String good = totem(RELEASE) + NODES;
        String subsection = "Subsections are not allowed within uidgid section";
        table.line("section in uidgid", 3, subsection, "uidgid {\nuid: 0\nsub {\nuid: 1\n}\n}\n" + good);
        table.line("empty section in uidgid", 2, subsection, "uidgid {\nsub {\n}\n}\n" + good);
        table.line(
                "section in member",
                6,
                "Subsections are not allowed within totem.interface.member section",
                totem(RELEASE, "interface {", "member {", "sub {", "}", "}", "}") + NODES);
        table.line("no key", 4, "Key name can't be empty", totem(RELEASE, ":") + NODES);
        table.line("no key, but a value", 4, "Key name can't be empty", totem(RELEASE, "  :1") + NODES);
        for (String codePoint : List.of("64", "0x40", "08", "-1", "5x", "EF", "AF11", "af14", "cs8", "cs 1", "be")) {
            table.line(
                    "code point " + codePoint,
                    4,
                    "Value of key \"totem.ip_dscp\" is expected to be number (0..63) or symbolical dscp value, but \""
                            + codePoint + "\" was given",
                    totem(RELEASE, "ip_dscp: " + codePoint) + NODES);
        }
        return table.verdicts;
    }

    private void line(String name, int line, String problem, String text) {
        verdicts.add(new Verdict(name, text, "parser error: " + Verdicts.FILE + ":" + line + ": " + problem, 8));
    }
}
