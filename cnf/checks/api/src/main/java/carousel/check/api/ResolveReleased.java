package carousel.check.api;

import aQute.bnd.classfile.AnnotationInfo;
import aQute.bnd.classfile.ClassFile;
import aQute.bnd.classfile.RuntimeInvisibleAnnotationsAttribute;
import aQute.bnd.classfile.builder.ClassFileBuilder;
import aQute.bnd.header.Parameters;
import aQute.bnd.osgi.Analyzer;
import aQute.bnd.osgi.EmbeddedResource;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.osgi.Resource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.resource.Requirement;

/**
 * Checks in Felix that bundles of the release resolve against the current jars, and that those export the version in
 * each package-info.java. For each released jar, bnd computes the imports of a bundle that implements all exported
 * interfaces. The script check-api runs it.
 *
 * <p>Arguments: a directory for the framework, and then the released jar and the current jar of each bundle.
 */
public final class ResolveReleased {
    private static final String VERSION_ANNOTATION = "Lorg/osgi/annotation/versioning/Version;";

    private final BundleContext context;
    private final List<String> failures = new ArrayList<>();
    private int resolvedCount;

    private ResolveReleased(BundleContext context) {
        this.context = context;
    }

    public static void main(String[] arguments) throws Exception {
        Framework framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE,
                        arguments[0],
                        Constants.FRAMEWORK_STORAGE_CLEAN,
                        Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT));
        framework.start();
        ResolveReleased check = new ResolveReleased(framework.getBundleContext());
        try {
            for (int i = 2; i < arguments.length; i += 2) {
                check.installExports(Path.of(arguments[i]));
            }
            for (int i = 1; i < arguments.length; i += 2) {
                check.resolveImplementationOf(Path.of(arguments[i]));
            }
        } finally {
            framework.stop();
            framework.waitForStop(0);
        }
        check.failures.forEach(failure -> System.err.println("check-api: " + failure));
        if (!check.failures.isEmpty()) {
            System.exit(1);
        }
        System.out.println("check-api: implementations of " + check.resolvedCount + " released bundles resolve");
    }

    /** Installs a bundle with a jar's exports but without its imports, which need libraries. */
    private void installExports(Path file) throws Exception {
        try (Jar jar = new Jar(file.toFile())) {
            String exports = jar.getManifest().getMainAttributes().getValue(Constants.EXPORT_PACKAGE);
            install(jar.getBsn(), Constants.EXPORT_PACKAGE, exports);
            for (Map.Entry<String, Version> exported : highestVersions(jar).entrySet()) {
                Version declared = declaredVersion(jar, exported.getKey());
                if (!declared.equals(exported.getValue())) {
                    failures.add(exported.getKey() + " has the @Version " + declared + ", but " + file.getFileName()
                            + " exports it as " + exported.getValue() + ". Correct Export-Package in its bnd.bnd.");
                }
            }
        }
    }

    /** Returns the exported packages, each with the highest of its versions. */
    private static Map<String, Version> highestVersions(Jar jar) throws Exception {
        Map<String, Version> versions = new TreeMap<>();
        new Parameters(jar.getManifest().getMainAttributes().getValue(Constants.EXPORT_PACKAGE))
                .forEach((name, attributes) -> versions.merge(
                        Processor.removeDuplicateMarker(name),
                        Version.parseVersion(attributes.getVersion()),
                        (one, other) -> one.compareTo(other) > 0 ? one : other));
        return versions;
    }

    /** Returns the version in a package's annotation, or 0.0.0 if it has none. */
    private static Version declaredVersion(Jar jar, String packageName) throws Exception {
        Optional<AnnotationInfo> annotation = Stream.of(
                        parse(jar.getResource(packageName.replace('.', '/') + "/package-info.class")).attributes)
                .filter(RuntimeInvisibleAnnotationsAttribute.class::isInstance)
                .flatMap(attribute -> Stream.of(((RuntimeInvisibleAnnotationsAttribute) attribute).annotations))
                .filter(candidate -> candidate.type.equals(VERSION_ANNOTATION))
                .findAny();
        return annotation
                .map(found -> Version.parseVersion((String) found.values[0].value))
                .orElse(Version.emptyVersion);
    }

    private void resolveImplementationOf(Path released) throws Exception {
        String name = released.getFileName().toString();
        Bundle bundle = install("implements." + name, Constants.IMPORT_PACKAGE, importsOfImplementation(released));
        FrameworkWiring wiring = context.getBundle().adapt(FrameworkWiring.class);
        List<Requirement> missing = bundle.adapt(BundleRevision.class).getRequirements(null).stream()
                .filter(requirement -> wiring.findProviders(requirement).isEmpty())
                .toList();
        for (Requirement requirement : missing) {
            failures.add("A bundle that implements the interfaces of " + name + " needs "
                    + requirement.getDirectives().get(Constants.FILTER_DIRECTIVE)
                    + ". Add that version to Export-Package in bnd.bnd.");
        }
        if (missing.isEmpty()) {
            try {
                bundle.start();
                resolvedCount++;
            } catch (BundleException e) {
                failures.add("A bundle that implements the interfaces of " + name + " fails: " + e.getMessage());
            }
        }
        bundle.uninstall();
    }

    /** Returns the header Import-Package of a bundle that uses all public packages and implements their interfaces. */
    private static String importsOfImplementation(Path released) throws Exception {
        try (Jar api = new Jar(released.toFile());
                Analyzer analyzer = new Analyzer(new Jar("implementation"))) {
            List<String> packages = highestVersions(api).keySet().stream()
                    .filter(name -> !name.contains(".internal"))
                    .toList();
            for (String packageName : packages) {
                for (Map.Entry<String, Resource> entry :
                        api.getDirectory(packageName.replace('.', '/')).entrySet()) {
                    if (entry.getKey().endsWith(".class")) {
                        implementIfInterface(parse(entry.getValue()), analyzer.getJar());
                    }
                }
            }
            analyzer.addClasspath(api);
            analyzer.setImportPackage(String.join(",", packages));
            String imports = analyzer.calcManifest().getMainAttributes().getValue(Constants.IMPORT_PACKAGE);
            if (!analyzer.isOk() || new Parameters(imports).values().stream().anyMatch(to -> to.getVersion() == null)) {
                throw new IOException("bnd gives no ranges for " + released + ": " + imports + analyzer.getErrors());
            }
            return imports;
        }
    }

    private static void implementIfInterface(ClassFile type, Jar target) throws IOException {
        if (Modifier.isInterface(type.access) && Modifier.isPublic(type.access)) {
            String name = "example/" + type.this_class;
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            new ClassFileBuilder(
                            Modifier.PUBLIC | Modifier.ABSTRACT,
                            type.major_version,
                            type.minor_version,
                            name,
                            "java/lang/Object",
                            type.this_class)
                    .build()
                    .write(bytes);
            target.putResource(name + ".class", new EmbeddedResource(bytes.toByteArray(), 0));
        }
    }

    private static ClassFile parse(Resource resource) throws Exception {
        try (DataInputStream input = new DataInputStream(resource.openInputStream())) {
            return ClassFile.parseClassFile(input);
        }
    }

    private Bundle install(String name, String header, String value) throws IOException, BundleException {
        Manifest manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", Constants.BUNDLE_MANIFESTVERSION, "2", Constants.BUNDLE_SYMBOLICNAME, name)
                .forEach(manifest.getMainAttributes()::putValue);
        manifest.getMainAttributes().putValue(header, value);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new JarOutputStream(bytes, manifest).close();
        return context.installBundle(name, new ByteArrayInputStream(bytes.toByteArray()));
    }
}
