package carousel.distributor;

import java.util.ArrayList;
import java.util.List;

/** The Maven coordinates of a jar. The classifier is empty for the main artifact. */
public record Artifact(String group, String name, String version, String classifier) {
    /** The number of fields without a classifier: group, name, type, version and scope. */
    private static final int FIELD_COUNT = 5;

    /** Parses the output of {@code dependency:list}: lines of {@code group:name:type[:classifier]:version:scope}. */
    static List<Artifact> parseList(List<String> lines) {
        List<Artifact> artifacts = new ArrayList<>();
        for (String line : lines) {
            int comment = line.indexOf(" -- ");
            String[] fields =
                    (comment < 0 ? line : line.substring(0, comment)).strip().split(":", -1);
            if (fields.length >= FIELD_COUNT && fields[2].equals("jar")) {
                String classifier = fields.length == FIELD_COUNT ? "" : fields[3];
                artifacts.add(new Artifact(fields[0], fields[1], fields[fields.length - 2], classifier));
            }
        }
        return artifacts;
    }

    /** Returns the jar's file name in a distribution. */
    String fileName() {
        return name + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier) + ".jar";
    }

    /** Returns the package URL, as defined for type maven by the purl specification. */
    String packageUrl() {
        return "pkg:maven/" + group + "/" + name + "@" + version
                + (classifier.isEmpty() ? "?type=jar" : "?classifier=" + classifier + "&type=jar");
    }
}
