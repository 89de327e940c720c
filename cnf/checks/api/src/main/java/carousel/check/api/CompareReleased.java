package carousel.check.api;

import aQute.bnd.differ.Baseline;
import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Instructions;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Delta;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.service.diff.Tree;
import aQute.bnd.service.diff.Type;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs bnd's baseline check on pairs of bundles. bnd's Maven plugin cannot exempt a single class or method, and would
 * demand a new major version of its package. No bundle of the release could import that version. So this class leaves
 * the deliberate removals out of the released API before bnd compares it. The script check-api runs it.
 *
 * <p>Arguments: the names in {@code cnf/released/removed-api}, separated by semicolons, and then the released jar and
 * the current jar of each bundle.
 */
public final class CompareReleased {
    private static final Instructions PACKAGES = new Instructions("!*.internal*,*");
    private static final Set<Type> CLASSES = Set.of(Type.CLASS, Type.INTERFACE, Type.ENUM, Type.ANNOTATION);
    private static final Set<Type> MEMBERS = Set.of(Type.METHOD, Type.FIELD);

    private final List<String> removals;
    private final List<String> failures = new ArrayList<>();

    private CompareReleased(List<String> removals) {
        this.removals = removals;
    }

    public static void main(String[] arguments) throws Exception {
        CompareReleased check = new CompareReleased(List.of(arguments[0].split(";", -1)));
        for (int i = 1; i < arguments.length; i += 2) {
            check.compare(new File(arguments[i]), new File(arguments[i + 1]));
        }
        check.failures.forEach(failure -> System.err.println("check-api: " + failure));
        if (!check.failures.isEmpty()) {
            System.exit(1);
        }
    }

    private void compare(File releasedFile, File currentFile) throws Exception {
        try (Jar released = new Jar(releasedFile);
                Jar current = new Jar(currentFile);
                Processor reporter = new Processor()) {
            DiffPluginImpl differ = new DiffPluginImpl() {
                @Override
                public Tree tree(Jar jar) throws Exception {
                    Tree.Data api = super.tree(jar).serialize();
                    prune(api, jar.equals(released) ? removals : List.of());
                    return deserialize(api);
                }
            };
            Set<Baseline.Info> packages = new Baseline(reporter, differ).baseline(current, released, PACKAGES);
            if (packages.isEmpty()) {
                failures.add(releasedFile + " has no package to compare.");
            }
            packages.forEach(this::judge);
        }
    }

    /**
     * Deletes the named packages, classes and members from an API. It also deletes each class whose outer class is not API,
     * because bnd counts a public class in a package-private one, although no application can name it.
     */
    private static void prune(Tree.Data parent, List<String> names) {
        List<String> outerClasses = Stream.of(parent.children)
                .map(child -> child.name)
                .filter(name -> !names.contains(name))
                .toList();
        parent.children = Stream.of(parent.children)
                .filter(child -> !names.contains(nameOf(parent.name, child.type, child.name)))
                .filter(child -> !CLASSES.contains(child.type) || isReachable(child.name, outerClasses))
                .toArray(Tree.Data[]::new);
        Stream.of(parent.children).forEach(child -> prune(child, names));
    }

    private static boolean isReachable(String className, List<String> classes) {
        int dollar = className.lastIndexOf('$');
        return classes.contains(className) && (dollar < 0 || isReachable(className.substring(0, dollar), classes));
    }

    /** Returns an element's name in the syntax of japicmp, which reads the same list of removals. */
    private static String nameOf(String parent, Type type, String name) {
        if (MEMBERS.contains(type)) {
            return parent + "#" + name.replace("<init>", parent.substring(parent.lastIndexOf('.') + 1));
        }
        return CLASSES.contains(type) || type == Type.PACKAGE ? name : type + " " + name;
    }

    private void judge(Baseline.Info info) {
        if (info.packageDiff.getDelta() == Delta.REMOVED) {
            failures.add(info.packageName + " is no longer exported, so the bundles that import it do not resolve.");
        } else if (isBreak(info.packageDiff)) {
            failures.add(info.packageName + " has changes that break programs. If they are deliberate, list the names"
                    + " in cnf/released/removed-api." + describeBreaks(info.packageDiff, 1));
        } else if (info.mismatch) {
            failures.add(info.packageName + " has the version " + info.newerVersion + ", but its changes need "
                    + info.suggestedVersion + ". Raise it in package-info.java.");
        }
    }

    private static boolean isBreak(Diff diff) {
        return switch (diff.getDelta()) {
            case ADDED -> diff.getNewer().ifAdded() == Delta.MAJOR;
            case REMOVED -> diff.getOlder().ifRemoved() == Delta.MAJOR;
            default -> diff.getDelta() == Delta.MAJOR;
        };
    }

    private static String describeBreaks(Diff parent, int depth) {
        StringBuilder text = new StringBuilder();
        for (Diff child : parent.getChildren()) {
            if (isBreak(child)) {
                text.append("\n" + "  ".repeat(depth) + child.getDelta() + " ");
                text.append(nameOf(parent.getName(), child.getType(), child.getName()));
                text.append(child.getDelta() == Delta.MAJOR ? describeBreaks(child, depth + 1) : "");
            }
        }
        return text.toString();
    }
}
