package carousel.sam;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;

/**
 * The main class of a spare JVM, which the node starts in advance for a Java application with {@code spare: yes}. No
 * application code runs until the node writes a line to standard input. Standard input ends after that line.
 */
public final class Standby {
    private Standby() {}

    /**
     * Waits for the node's signal and then calls the application's main method.
     *
     * @param arguments the application's main class, followed by its arguments
     */
    public static void main(String[] arguments) throws Throwable {
        Class<?> program = Class.forName(arguments[0], false, Standby.class.getClassLoader());
        Method main = program.getMethod("main", String[].class);
        main.setAccessible(true); // like the java launcher, accept a main class that is not public
        Sam.prepare();
        if (!awaitStartSignal()) {
            return; // the node no longer needs this spare
        }
        try {
            main.invoke(null, (Object) Arrays.copyOfRange(arguments, 1, arguments.length));
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private static boolean awaitStartSignal() throws IOException {
        int read = System.in.read();
        while (read >= 0 && read != '\n') {
            read = System.in.read();
        }
        return read >= 0;
    }
}
