package carousel.shell.internal.interpreter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.shell.internal.support.TestShell;
import carousel.text.command.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.apache.felix.service.command.Descriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class InterpreterTest {
    private final TestShell shell = new TestShell(List.of());

    /** The commands of a bundle that knows only Gogo. */
    public static class Shop {
        @Descriptor("Returns a price.")
        public String price(@Descriptor("the article") int article) {
            return article + " \u20ac";
        }

        public void reject() throws CommandFailure {
            throw new CommandFailure(7, "Sold out.");
        }

        public void close() throws ShopClosed {
            throw new ShopClosed();
        }

        public void watch() throws InterruptedException {
            System.out.println("first\n".repeat(1000));
            new CountDownLatch(1).await();
        }

        public String sort() {
            return "the shop's own";
        }
    }

    public static final class ShopClosed extends Exception implements IntSupplier {
        private static final long serialVersionUID = 1L;

        ShopClosed() {
            super("Closed.");
        }

        @Override
        public int getAsInt() {
            return 9;
        }
    }

    InterpreterTest() {
        Stream.of("price", "reject", "watch").forEach(name -> shell.processor.addCommand("shop", new Shop(), name));
    }

    @AfterEach
    void close() {
        shell.close();
    }

    @Test
    void printsTheResultOfEveryStatement() throws Exception {
        shell.prints("x = 1; price $x; shop:price 2\necho 'a; b';", "1 \u20ac\n2 \u20ac\na; b\n");
        shell.prints("echo -n --- a -b", "--- a -b");
        shell.prints("y = (price 3); echo $y # comment", "3 \u20ac\n");
        shell.prints("each [1 2] { price $it } | tail -1", "2 \u20ac\n");
    }

    @Test
    void exceptionThatSuppliesAnIntSetsTheExitStatus() throws Exception {
        shell.processor.addCommand("shop", new Shop(), "close");
        assertEquals(new TestShell.Outcome(9, "", "Closed."), shell.run("shop:close"));
    }

    @Test
    void failureEndsTheLineUnlessItIsHandled() throws Exception {
        assertEquals(new TestShell.Outcome(7, "a\n", "Sold out."), shell.run("echo a; reject; echo b"));
        assertEquals(
                new TestShell.Outcome(0, "b\nc\n", "Sold out.\n"), shell.run("reject && echo a || echo b; echo c"));
        shell.prints("echo a || echo b && echo c", "a\nc\n");
    }

    @Test
    void pipelineFailsWithItsFirstFailure() throws Exception {
        shell.fails("reject | head", 7, "Sold out.");
        shell.fails("reject | grep x | sort", 7, "Sold out.");
        shell.fails("nosuch | head", 127, "Command not found: nosuch");
        assertEquals(1, shell.run("cat < /nonexistent | head").status());
    }

    @Test
    void endlessCommandStopsWithItsReader() throws Exception {
        shell.prints("watch | grep first | head -n 1", "first\n");
        shell.fails("watch | grep", 1, "grep: missing argument");
        shell.prints("echo usable", "usable\n");
    }

    @Test
    void redirectsResultsToTheCallersDirectory(@TempDir Path directory) throws Exception {
        shell.prints("tool_directory='" + directory + "'; price 1 > out; price 2 >> out", "");
        assertEquals("1 \u20ac\n2 \u20ac\n", Files.readString(directory.resolve("out")));
        shell.fails("price 1 > /dev/full", 1, "price: cannot write the output");
    }

    @Test
    void describesCommandsThatKnowOnlyGogo() throws Exception {
        shell.prints(
                "price --help", "Returns a price.\n\nUsage:\n  shop:price INT\n\nArguments:\n  INT  the article\n");
        shell.prints("help shop | grep price", "shop:price            Returns a price.\n");
        shell.fails("price many", 1, "shop:price: wrong number or type of arguments; see shop:price --help");
    }

    @Test
    void deployedCommandKeepsItsNameWhileItsBundleRuns() throws Exception {
        Shop shop = new Shop();
        shell.processor.addCommand("shop", shop, "sort");
        shell.prints("sort | shell:sort", "the shop's own\n");
        shell.processor.removeCommand(shop);
        shell.prints("echo a | sort", "a\n");
        shell.fails("shop:sort", 127, "Command not found: shop:sort");
    }

    @Test
    void explainsMissingCommands() throws Exception {
        shell.processor.addCommand("scr", new Shop(), "config");
        assertTrue(shell.run("config list").errors().endsWith("It is part of the distribution \"full\"."));
        assertTrue(shell.run("help carousel:incident").errors().contains("bundle:diag carousel.console"));
        shell.fails("help nosuch", 127, "Command not found: nosuch");
        shell.fails("echo 'open", 1, "Syntax error: ");
    }
}
