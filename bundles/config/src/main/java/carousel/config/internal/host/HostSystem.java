package carousel.config.internal.host;

import carousel.api.internal.os.HostNames;
import java.net.InetAddress;
import java.util.List;
import java.util.OptionalLong;

/** The information that the configuration reader needs about the local machine. */
public interface HostSystem {
    /** Returns the host name that {@code uname -n} prints. */
    String hostName();

    /** Returns the addresses of all local interfaces. */
    List<InetAddress> localAddresses();

    /** Returns the resolver to use if no bundle provides a better one. */
    HostNames names();

    /** Returns a user's id, or empty if the user is unknown. */
    OptionalLong userId(String name);

    /** Returns a group's id, or empty if the group is unknown. */
    OptionalLong groupId(String name);
}
