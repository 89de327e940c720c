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

    /** Returns an error message for each unsatisfied requirement. */
    static List<String> explain(Path run, Path index) throws IOException {
        try (Processor processor = new Processor()) {
            processor.setProperties(run.toFile());
            List<Capability> given = new ArrayList<>(CapReqBuilder.getCapabilitiesFrom(
                    new Parameters(processor.mergeProperties("-runprovidedcapabilities"))));
            for (Map.Entry<String, aQute.bnd.header.Attrs> exported :
                    new Parameters(processor.mergeProperties("-runsystempackages")).entrySet()) {
                given.add(CapReqBuilder.createPackageCapability(
                                Processor.removeDuplicateMarker(exported.getKey()), exported.getValue(), null, null)
                        .buildSyntheticCapability());
            }
            RequirementExplainer offers =
                    new RequirementExplainer(XMLResourceParser.getResources(index.toFile()), given);
            List<String> messages = new ArrayList<>();
            for (Requirement requirement :
                    CapReqBuilder.getRequirementsFrom(new Parameters(processor.mergeProperties("-runrequires")))) {
                String missing = offers.missing(requirement);
                if (missing != null) {
                    messages.add(missing);
                }
            }
            return messages;
        } catch (IOException e) {
            throw e;
        } catch (Exception e) { // bndlib declares Exception.
            throw new IOException(run + " cannot be analysed: " + e.getMessage(), e);
        }
    }
}
