package carousel.text.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandLineTest {
    private static final String HELP = """
            Manages orders.

            Usage:
              orders [list [CUSTOMER]] [--json]            List the orders.
              orders cancel|hold ORDER... [--tag TAG]...   Cancel orders,
                                                           or put them on hold.
              orders send all|NODE[,NODE...]

            Options:
              -t, --timeout SECONDS  Give up after this time.
              --tag TAG              Add a tag.
              --order age|price      Sort the orders.
              --json                 Print JSON.""";

    private static CommandLine parse(String line) throws CommandFailure {
        return CommandLine.parse(HELP, line.split(" "));
    }

    private static void assertRejected(String line, String problem) {
        CommandFailure failure =
                assertThrows(CommandFailure.class, () -> parse(line).number("--timeout", 1, 60, 5));
        assertEquals("orders: " + problem + "; see orders -h", failure.message());
        assertEquals(1, failure.status());
    }

    @Test
    void usesDefaultsWithoutArguments() throws CommandFailure {
        CommandLine line = CommandLine.parse(HELP);
        assertEquals("list", line.subcommand());
        assertEquals(List.of(), line.operands());
        assertEquals(5, line.number("--timeout", 1, 60, 5));
        assertFalse(line.isJson());
    }

    @Test
    void readsOptionsAnywhereBeforeDoubleDash() throws CommandFailure {
        CommandLine line = parse("-t7 hold --tag=a 17 --tag b --time 9 -- --json");
        assertEquals("hold", line.subcommand());
        assertEquals(List.of("17", "--json"), line.operands());
        assertEquals(List.of("a", "b"), line.values("--tag"));
        assertEquals(Optional.of("9"), line.value("-t"));
    }

    @Test
    void helpNeedsNoOperands() throws CommandFailure {
        assertTrue(parse("cancel -h").isHelp());
        assertTrue(parse("--help").isHelp());
    }

    @Test
    void namesTheWrongOperand() {
        assertRejected("cancel", "missing argument, expected ORDER");
        assertRejected("lst", "unexpected argument \"lst\", expected list|cancel|hold|send");
        assertRejected("list a \033b", "unexpected argument \"\\x1bb\"");
        assertRejected("send 1,2 3", "unexpected argument \"3\"");
    }

    @Test
    void namesTheWrongOption() {
        assertRejected("--colour", "unrecognized option '--colour'");
        assertRejected("--timeout", "option '--timeout' requires an argument");
        assertRejected("-t 61", "invalid value \"61\" for --timeout, expected 1 to 60");
        assertRejected("--order size", "invalid value \"size\" for --order, expected age|price");
        assertRejected("send all --json", "option '--json' does not apply to \"orders send all|NODE[,NODE...]\"");
    }

    @Test
    void ignoresContinuedDescriptions() {
        assertEquals(3, CommandSyntax.of(HELP).forms().size());
    }
}
