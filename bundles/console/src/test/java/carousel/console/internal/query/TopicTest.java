package carousel.console.internal.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.view.ConsoleReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicTest {
    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static String rejection(Topic topic, String response) {
        return ConsoleException.messageOf(assertThrows(ConsoleException.class, () -> topic.validate(json(response))));
    }

    @Test
    void dropsFieldsOfALaterRelease() {
        assertEquals(
                "{\"data\":[{\"key\":\"a\",\"value\":\"b\"}]}",
                new String(
                        Topic.CONFIGURATION.validate(json("{'data':[{'key':'a','value':'b','tag':'img'}]}")), UTF_8));
    }

    @Test
    void statesOfTheBalancerAreInLowerCase() {
        byte[] status = json("{'data':{'problems':[],'services':[],'backends':[{'pool':'p','name':'b','address':'',"
                + "'state':'down','configuredState':'disabled','weight':1,'share':0.0,'check':'dead','checkDetail':'',"
                + "'activeFlows':0,'bytes':0}],'floating':[{'name':'f','addresses':[],'ownerNodeId':0,"
                + "'role':'no_quorum','blockedAddresses':[]}]}}");
        assertEquals(new String(status, UTF_8), new String(Topic.BALANCER.validate(status), UTF_8));
    }

    @Test
    void rejectsMalformedResponses() {
        for (Topic topic : Topic.values()) {
            for (String data :
                    List.of("", "null", "7", "{}", "[{}]", "[null]", "[".repeat(100_000) + "]".repeat(100_000))) {
                assertTrue(rejection(topic, "{'data':" + data + "}").startsWith("Invalid JSON"));
            }
        }
        // The page would draw such an object as an element.
        assertTrue(rejection(Topic.CONFIGURATION, "{'data':[{'key':'a','value':{'tag':'img'}}]}")
                .startsWith("Invalid JSON"));
        assertTrue(rejection(Topic.LOG, " ".repeat(5 << 20)).contains("exceeds the limit"));
    }

    @Test
    void rejectsAResponseWithoutData() {
        assertTrue(
                rejection(Topic.LOG, "{'bundles':[],'events':[],'traffic':[]}").contains("no data"));
    }

    @Test
    void rejectsAnIncompleteReport() {
        String report = "{'id':2,'debug':'off','links':[],'traffic':[{'epochMillis':1}],'revision':4,'version':'1'}";
        assertEquals(
                "1", JsonBytes.readComplete(json(report), ConsoleReport.class).version());
        for (String broken : List.of(report.replace("[]", "[{}]"), report.replace("}]", "},null]"))) {
            assertThrows(ConsoleException.class, () -> JsonBytes.readComplete(json(broken), ConsoleReport.class));
        }
    }
}
