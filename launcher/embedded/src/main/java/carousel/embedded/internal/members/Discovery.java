package carousel.embedded.internal.members;

import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the members of a Kubernetes StatefulSet from the name of its headless service. The result does not depend on
 * which pods are visible in DNS, so pods that start in different partitions still have the same list.
 *
 * @param service the DNS name of the service
 * @param initialSize the number of pods that form the cluster at its first start
 */
public record Discovery(String service, int initialSize) {
    static final int MAX_PODS = 128;
    public static final Path RESOLVER_FILE = Path.of("/etc/resolv.conf");
    private static final Pattern NAMESPACE_DOMAIN =
            Pattern.compile("(?m)^[ \\t]*search[ \\t]+([a-z0-9-]{1,63}\\.svc)\\.");
    private static final Pattern POD = Pattern.compile("([^.]+)-(0|[1-9][0-9]{0,3})(\\..*)?");

    public Discovery {
        if (!service.matches("[\\w-]+(\\.[\\w-]+)*\\.?") || !LocalMember.isHostName(service)) {
            throw new IllegalArgumentException("The service \"" + service + "\" is not a DNS name.");
        }
        if (initialSize < 1 || initialSize > MAX_PODS) {
            throw new IllegalArgumentException(
                    "The initial size is " + initialSize + ", expected 1 to " + MAX_PODS + ".");
        }
    }

    /**
     * Returns the domain of the pod's namespace, such as {@code shop.svc}, if the service's name has none. Kubernetes
     * writes it to the start of the resolver's search list. The result is empty if the domain is unknown or not needed.
     */
    public String domain(Path resolverFile) {
        if (service.contains(".")) {
            return "";
        }
        try {
            Matcher search = NAMESPACE_DOMAIN.matcher(
                    Files.readString(resolverFile, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
            return search.find() ? search.group(1) : "";
        } catch (IOException e) {
            return ""; // Not every system has this file, and the nodes still verify each other's names.
        }
    }

    /** Returns the pod with this host name. */
    public Member self(String hostName) {
        Matcher pod = parse(hostName);
        return pod(pod.group(1), Integer.parseInt(pod.group(2)));
    }

    /** Returns the first pods of the StatefulSet to which the pod with this host name belongs. */
    public MemberList initialMembers(String cluster, String hostName) {
        String statefulSet = parse(hostName).group(1);
        MemberList list = MemberList.empty(cluster);
        for (int ordinal = 0; ordinal < initialSize; ordinal++) {
            Member pod = pod(statefulSet, ordinal);
            list = list.with(pod.id(), pod.addresses());
        }
        return list;
    }

    /** Returns the pod with a node id in the StatefulSet to which the pod with this host name belongs. */
    Member sibling(String hostName, int id) {
        return pod(parse(hostName).group(1), id - 1);
    }

    private Member pod(String statefulSet, int ordinal) {
        String name = statefulSet + "-" + ordinal + "." + service;
        return new Member(ordinal + 1, name, List.of(name));
    }

    private static Matcher parse(String hostName) {
        Matcher pod = POD.matcher(hostName);
        if (!pod.matches()) {
            throw new IllegalStateException(
                    "The host name \"" + hostName + "\" has no ordinal, expected a name such as"
                            + " orders-0. Run the application in a StatefulSet, or pass such a name to NodeBuilder.localAddress.");
        }
        return pod;
    }
}
