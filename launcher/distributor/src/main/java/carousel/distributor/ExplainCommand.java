package carousel.distributor;

import aQute.bnd.header.Parameters;
import aQute.bnd.osgi.Processor;
import aQute.bnd.osgi.repository.XMLResourceParser;
import aQute.bnd.osgi.resource.CapReqBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.resource.Capability;
import org.osgi.resource.Requirement;
import org.osgi.resource.Resource;

/** Explains why the bundles of a distribution cannot be resolved. */
public final class ExplainCommand {
    private ExplainCommand() {}

    /**
     * Prints the unsatisfied requirements and exits with status 1 if there are any. The arguments are the {@code
     * node.bndrun} file and the repository index.
     */
    public static void main(String[] arguments) {
        if (arguments.length != 2) {
            System.err.println("usage: ExplainCommand BNDRUN INDEX");
            System.exit(2);
        }
        try {
            List<String> messages = explain(Path.of(arguments[0]), Path.of(arguments[1]));
            for (String message : messages) {
                System.err.println("carousel: " + message);
            }
            System.exit(messages.isEmpty() ? 0 : 1);
        } catch (IOException e) {
            System.err.println("carousel: " + e.getMessage());
            System.exit(1);
        }
    }

    /** Returns an error message for each unsatisfied requirement of a distribution in Carousel's own build. */
    static List<String> explain(Path run, Path index) throws IOException {
        try (Processor processor = new Processor()) {
            processor.setProperties(run.toFile());
            return explain(processor, XMLResourceParser.getResources(index.toFile()), "launcher/repository/pom.xml");
        } catch (IOException e) {
            throw e;
        } catch (Exception e) { // bndlib declares Exception.
            throw new IOException(run + " cannot be analysed: " + e.getMessage(), e);
        }
    }

    /**
     * Returns an error message for each unsatisfied requirement.
     *
     * @param origin the place that lists the bundles, for the messages
     */
    static List<String> explain(Processor run, List<Resource> bundles, String origin) {
        List<Capability> given = new ArrayList<>(
                CapReqBuilder.getCapabilitiesFrom(new Parameters(run.mergeProperties("-runprovidedcapabilities"))));
        for (Map.Entry<String, aQute.bnd.header.Attrs> exported :
                new Parameters(run.mergeProperties("-runsystempackages")).entrySet()) {
            given.add(CapReqBuilder.createPackageCapability(
                            Processor.removeDuplicateMarker(exported.getKey()), exported.getValue(), null, null)
                    .buildSyntheticCapability());
        }
        RequirementExplainer offers = new RequirementExplainer(bundles, given, origin);
        List<String> messages = new ArrayList<>();
        for (Requirement requirement :
                CapReqBuilder.getRequirementsFrom(new Parameters(run.mergeProperties("-runrequires")))) {
            String missing = offers.missing(requirement);
            if (missing != null) {
                messages.add(missing);
            }
        }
        return messages;
    }
}
