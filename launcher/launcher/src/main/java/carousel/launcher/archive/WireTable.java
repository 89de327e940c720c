package carousel.launcher.archive;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.felix.framework.BundleRevisionImpl;
import org.apache.felix.framework.wiring.BundleWireImpl;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.namespace.NativeNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Converts the wires between the installed bundles to bytes and back. A bundle, requirement or capability is stored as
 * its position, so the bytes are valid only for the same bundles on the same platform. They begin with a description of
 * both, and end with a checksum.
 */
final class WireTable {
    private static final int UNRESOLVED = -1;

    /** The revisions in the order of their bundle ids. The first is the system bundle's. */
    private final List<BundleRevision> revisions = new ArrayList<>();

    /** The system bundle's capabilities in a stable order. Felix lists the JDK's packages differently in each JVM. */
    private final List<BundleCapability> systemCapabilities;

    private final byte[] inputs;

    /** Records the inputs of the resolution. Call it before the bundles are resolved. */
    WireTable(BundleContext system) {
        StringBuilder text = new StringBuilder();
        for (Bundle bundle : system.getBundles()) {
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            revisions.add(revision);
            text.append(revision.getDeclaredRequirements(null).size()).append(' ');
            text.append(revision.getDeclaredCapabilities(null).size()).append(' ');
            if (bundle.getBundleId() == Constants.SYSTEM_BUNDLE_ID) {
                // These headers reflect the JDK and the framework's properties.
                Map<String, Object> headers = ((BundleRevisionImpl) revision).getHeaders();
                text.append(sortedClauses(String.valueOf(headers.get(Constants.EXPORT_PACKAGE))))
                        .append(' ');
                text.append(headers.get(Constants.PROVIDE_CAPABILITY)).append(' ');
                text.append(revision.getVersion()).append('\n');
            } else {
                // The time of installation changes with an update. The script carousel-node notices a replaced jar.
                text.append(bundle.getLastModified()).append(' ');
                text.append(bundle.getState()).append(' ');
                text.append(bundle.getLocation()).append('\n');
            }
        }
        inputs = text.toString().getBytes(StandardCharsets.UTF_8);
        systemCapabilities = sortedCapabilities(revisions.get(0));
    }

    private static Set<String> sortedClauses(String header) {
        Set<String> clauses = new TreeSet<>();
        for (String clause : header.split(",", -1)) {
            clauses.add(clause.trim());
        }
        return clauses;
    }

    /** Sorts packages by name and version. Capabilities with the same key keep their order. */
    private static List<BundleCapability> sortedCapabilities(BundleRevision revision) {
        Map<String, BundleCapability> sorted = new TreeMap<>();
        for (BundleCapability capability : revision.getDeclaredCapabilities(null)) {
            StringBuilder key = new StringBuilder();
            if (capability.getNamespace().equals(BundleRevision.PACKAGE_NAMESPACE)) {
                key.append(capability.getAttributes().get(BundleRevision.PACKAGE_NAMESPACE))
                        .append(' ');
                key.append(capability.getAttributes().get(Constants.VERSION_ATTRIBUTE));
            }
            while (sorted.putIfAbsent(key.toString(), capability) != null) {
                key.append('+');
            }
        }
        return new ArrayList<>(sorted.values());
    }

    private List<BundleCapability> capabilities(BundleRevision revision) {
        return revision.equals(revisions.get(0)) ? systemCapabilities : revision.getDeclaredCapabilities(null);
    }

    /** Returns the current wires. Call it after the resolution and before any dynamic import. */
    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(inputs.length);
        out.write(inputs);
        for (BundleRevision revision : revisions.subList(1, revisions.size())) {
            BundleWiring wiring = revision.getWiring();
            List<BundleWire> wires = wiring == null ? List.of() : wiring.getRequiredWires(null);
            out.writeInt(wiring == null ? UNRESOLVED : wires.size());
            for (BundleWire wire : wires) {
                // A fragment's requirements and capabilities belong to the fragment, but their wires to its host.
                BundleRequirement requirement = wire.getRequirement();
                BundleCapability capability = wire.getCapability();
                write(out, revisions, requirement.getRevision());
                write(out, requirement.getRevision().getDeclaredRequirements(null), requirement);
                write(out, revisions, capability.getRevision());
                write(out, capabilities(capability.getRevision()), capability);
                write(out, revisions, wire.getProvider());
            }
        }
        out.writeLong(ValueTable.checksum(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    /**
     * Returns the wires of each bundle that was resolved.
     *
     * @throws IOException if the bytes are damaged, or were encoded for other bundles or another platform
     */
    Map<BundleRevision, List<BundleWire>> decode(byte[] bytes) throws IOException {
        int length = bytes.length - Long.BYTES;
        if (length < 0 || ByteBuffer.wrap(bytes).getLong(length) != ValueTable.checksum(bytes, length)) {
            throw new IOException("the file is damaged");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
        if (in.readInt() != inputs.length || !Arrays.equals(in.readNBytes(inputs.length), inputs)) {
            throw new IOException("the bundles, the JDK or the system bundle's exports have changed");
        }
        Map<BundleRevision, List<BundleWire>> all = new LinkedHashMap<>();
        for (BundleRevision revision : revisions.subList(1, revisions.size())) {
            int count = in.readInt();
            if (count != UNRESOLVED) {
                List<BundleWire> wires = new ArrayList<>();
                for (int i = 0; i < count; i++) {
                    wires.add(readWire(in, revision));
                }
                all.put(revision, wires);
            }
        }
        return all;
    }

    private BundleWire readWire(DataInputStream in, BundleRevision requirer) throws IOException {
        BundleRequirement requirement = read(in, read(in, revisions).getDeclaredRequirements(null));
        BundleCapability capability = read(in, capabilities(read(in, revisions)));
        // The inputs omit the native capability, because it includes the properties that differ between nodes.
        if (requirement.getNamespace().equals(NativeNamespace.NATIVE_NAMESPACE) && !requirement.matches(capability)) {
            throw new IOException("the platform has changed");
        }
        return new BundleWireImpl(requirer, requirement, read(in, revisions), capability);
    }

    private static <T> void write(DataOutputStream out, List<T> list, T element) throws IOException {
        int position = list.indexOf(element);
        if (position < 0) {
            throw new IOException("no manifest declares " + element);
        }
        out.writeInt(position);
    }

    private static <T> T read(DataInputStream in, List<T> list) throws IOException {
        int position = in.readInt();
        if (position < 0 || position >= list.size()) {
            throw new IOException("the file does not match the manifests");
        }
        return list.get(position);
    }
}
