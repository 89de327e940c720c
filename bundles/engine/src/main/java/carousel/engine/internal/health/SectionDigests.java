package carousel.engine.internal.health;

import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.text.value.Booleans;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the parts of corosync.conf in which the members differ. Only hashes leave a node, because values can be secret. */
final class SectionDigests {
    private static final String SINGLETONS = "the singletons of the section sam";
    private static final String PROGRAMS = "the programs of the section maglev";

    /** These parts must be the same on all nodes. The others may suit each host, so a difference is only a note. */
    private static final Set<String> SHARED =
            Set.of(section("nodelist"), section("quorum"), section("maglev"), section("satellites"), SINGLETONS);

    private static final List<String> COMMON_SECTIONS =
            List.of("totem", "nodelist", "quorum", "logging", "system", "uidgid", "satellites");

    /** A witness drops these sections. */
    private static final List<String> SERVER_SECTIONS = List.of("sam", "maglev", "nozzle", "resources");

    /** The keys that name something on one host. */
    private static final Pattern LOCAL_KEY =
            Pattern.compile("totem\\.(keyfile|nodeid|interface\\.[0-9]+\\.bindnetaddr)");

    /** The keys of sections that have a number only by their position in the file. */
    private static final Pattern NUMBERED_KEY =
            Pattern.compile("((?:nodelist\\.node|sam\\.application)\\.[0-9]+\\.)(.+)");

    private static final int DIGEST_BYTES = 8;

    private SectionDigests() {}

    private static String section(String name) {
        return "the section " + name;
    }

    /** Returns a hash of each part by its description. The order of the nodes and applications has no effect. */
    static Map<String, String> of(SortedMap<String, String> keys, boolean isWitness) {
        Map<String, Map<String, StringBuilder>> blocksByPart = new TreeMap<>();
        COMMON_SECTIONS.forEach(name -> blocksByPart.put(section(name), new HashMap<>()));
        if (!isWitness) {
            SERVER_SECTIONS.forEach(name -> blocksByPart.put(section(name), new HashMap<>()));
            List.of(SINGLETONS, PROGRAMS).forEach(part -> blocksByPart.put(part, new HashMap<>()));
        }
        keys.forEach((key, value) -> {
            Matcher numbered = NUMBERED_KEY.matcher(key);
            String block = numbered.matches() ? numbered.group(1) : "";
            Map<String, StringBuilder> blocks = blocksByPart.get(partOf(key, keys.get(block + "singleton")));
            if (blocks != null && !LOCAL_KEY.matcher(key).matches()) {
                blocks.computeIfAbsent(block, first -> new StringBuilder())
                        .append(key.substring(block.length()) + ": " + value + "\n");
            }
        });
        Map<String, String> digests = new TreeMap<>();
        blocksByPart.forEach((part, blocks) -> digests.put(
                part,
                digest(blocks.values().stream().map(String::valueOf).sorted().collect(Collectors.joining("\n")))));
        return digests;
    }

    private static String partOf(String key, @Nullable String singleton) {
        if (key.startsWith("sam.") && singleton != null && !Booleans.isOff(singleton)) {
            return SINGLETONS;
        }
        return key.equals("maglev.hook") || key.startsWith("maglev.command.")
                ? PROGRAMS
                : section(key.substring(0, Math.max(0, key.indexOf('.'))));
    }

    private static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256.", e);
        }
    }

    /** Returns a problem for each part that differs. {@code digests} has the result of {@link #of} by node id. */
    static List<Problem> differences(Map<Integer, Map<String, String>> digests, NodeNames names) {
        Map<String, Map<String, List<Integer>>> nodesByDigest = new TreeMap<>();
        new TreeMap<>(digests)
                .forEach((id, ofNode) -> ofNode.forEach((part, digest) -> nodesByDigest
                        .computeIfAbsent(part, first -> new LinkedHashMap<>())
                        .computeIfAbsent(digest, first -> new ArrayList<>())
                        .add(id)));
        List<Problem> problems = new ArrayList<>();
        nodesByDigest.forEach((part, versions) -> {
            if (versions.size() > 1) {
                problems.add(new Problem(
                        SHARED.contains(part) ? Severity.WARNING : Severity.NOTE,
                        "files_differ",
                        part,
                        "The nodes' corosync.conf differs in " + part + ". "
                                + versions.values().stream()
                                        .map(ids ->
                                                ids.stream().map(names::name).collect(Collectors.joining(", ")))
                                        .collect(Collectors.joining(". Another is on ", "One version is on ", ".")),
                        "Unless this is intended, give all nodes the same file, and reload."));
            }
        });
        return problems;
    }
}
