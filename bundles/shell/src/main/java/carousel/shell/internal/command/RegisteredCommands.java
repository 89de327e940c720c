package carousel.shell.internal.command;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;

/** The commands that bundles have registered with Gogo. */
public final class RegisteredCommands {
    private RegisteredCommands() {}

    /** Returns the names with their scopes. Gogo also keeps the names of stopped bundles, which are omitted. */
    public static List<String> names(CommandSession session) {
        return ((Collection<?>) session.get(".commands"))
                .stream()
                        .map(Object::toString)
                        .filter(name -> find(session, name).isPresent())
                        .sorted()
                        .toList();
    }

    /** Finds a command by its name with the scope. */
    public static Optional<Function> find(CommandSession session, String name) {
        // The interpreter hides each command behind a variable of the same name. Only variables are case-sensitive.
        return session.get(name.toUpperCase(Locale.ROOT)) instanceof Function function
                ? Optional.of(function)
                : Optional.empty();
    }
}
