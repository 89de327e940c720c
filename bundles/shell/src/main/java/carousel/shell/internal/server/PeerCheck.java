package carousel.shell.internal.server;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;

/**
 * Checks the user of the connecting process with the kernel's peer credentials. The permissions of the directory and
 * socket file already exclude other users. This is a second check for systems that ignore socket permissions.
 */
final class PeerCheck {
    private static final String OPTION = "SO_PEERCRED";

    private final Principal owner;

    /** Creates a check that admits the owner of the socket file. */
    PeerCheck(Path socket) throws IOException {
        this.owner = Files.getOwner(socket);
    }

    /** Returns whether the peer is this process's user or root. Returns true if the system has no peer credentials. */
    boolean admits(SocketChannel channel) throws IOException {
        for (SocketOption<?> option : channel.supportedOptions()) {
            if (option.name().equals(OPTION)) {
                return admits(channel.getOption(option));
            }
        }
        return true;
    }

    /**
     * Returns whether the peer credentials are those of the socket's owner or root. They are read by reflection,
     * because not every OSGi framework exports the package of their class.
     */
    private boolean admits(Object credentials) throws IOException {
        try {
            Object user = credentials.getClass().getMethod("user").invoke(credentials);
            return owner.equals(user) || (user instanceof Principal principal && isRoot(principal.getName()));
        } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException e) {
            throw new IOException("the peer's credentials are unreadable", e);
        }
    }

    private static boolean isRoot(String name) {
        return name.equals("root") || name.equals("0");
    }
}
