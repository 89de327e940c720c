package carousel.distributor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.cyclonedx.Version;
import org.cyclonedx.exception.GeneratorException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Hash;
import org.cyclonedx.model.Metadata;
import org.cyclonedx.model.Property;

/**
 * The software bill of materials (SBOM) of a distribution, in CycloneDX JSON. It lists exactly the jars in {@code
 * bundles} and {@code lib}, and the libraries inside each as its nested components. The output is reproducible: the caller supplies the timestamp, and the serial number is
 * derived from the contents.
 */
final class Sbom {
    private static final List<String> DIRECTORIES = List.of("bundles", "lib");

    private final Path distribution;
    private final Set<Artifact> ofUser;
    private final Map<String, Artifact> artifacts = new TreeMap<>();

    /** Creates the SBOM. Of the given Maven artifacts, it lists only those present in the distribution. */
    Sbom(Path distribution, List<Artifact> artifacts) {
        this(distribution, artifacts, Set.of());
    }

    /** Creates the SBOM of a custom distribution. The user's artifacts need not be in this module's tables. */
    Sbom(Path distribution, List<Artifact> artifacts, Set<Artifact> ofUser) {
        this.distribution = distribution;
        this.ofUser = ofUser;
        for (Artifact artifact : artifacts) {
            this.artifacts.put(artifact.fileName(), artifact);
        }
    }

    /**
     * Returns the SBOM as JSON.
     *
     * @throws IllegalArgumentException if the origin or the licence of a jar is unknown
     */
    String json(String name, String version, Instant time) throws IOException {
        Bom bom = new Bom();
        EmbeddedLibraries embedded = new EmbeddedLibraries();
        StringBuilder content = new StringBuilder(name).append(' ').append(version);
        for (String directory : DIRECTORIES) {
            for (Path jar : jars(distribution.resolve(directory))) {
                Component component = component(directory, jar, embedded);
                bom.addComponent(component);
                content.append('\n').append(component.getPurl());
                component.getHashes().forEach(hash -> content.append(' ').append(hash.getValue()));
            }
        }
        bom.setSerialNumber(
                "urn:uuid:" + UUID.nameUUIDFromBytes(content.toString().getBytes(StandardCharsets.UTF_8)));
        bom.setMetadata(metadata(name, version, time));
        try {
            return BomGeneratorFactory.createJson(Version.VERSION_16, bom).toJsonString() + "\n";
        } catch (GeneratorException e) {
            throw new IOException("cannot serialise the SBOM: " + e.getMessage(), e);
        }
    }

    private static List<Path> jars(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    private static Metadata metadata(String name, String version, Instant time) {
        Component application = new Component();
        application.setType(Component.Type.APPLICATION);
        application.setGroup("carousel");
        application.setName("carousel-" + name);
        application.setVersion(version);
        application.setBomRef("pkg:generic/carousel-" + name + "@" + version);
        application.setPurl("pkg:generic/carousel-" + name + "@" + version);
        Metadata metadata = new Metadata();
        metadata.setTimestamp(Date.from(time));
        metadata.setComponent(application);
        return metadata;
    }

    private Component component(String directory, Path jar, EmbeddedLibraries embedded) throws IOException {
        String file = jar.getFileName().toString();
        Artifact artifact = artifacts.get(file);
        if (artifact == null) {
            throw new IllegalArgumentException(
                    directory + "/" + file + " does not match any Maven dependency of the distribution");
        }
        Component component = library(artifact);
        for (Artifact inner : embedded.in(jar, artifact, ofUser.contains(artifact))) {
            Component nested = library(inner);
            // A reference must be unique, and several jars can contain one library.
            nested.setBomRef(artifact.packageUrl() + "|" + inner.packageUrl());
            Licences.ofEmbedded(inner).ifPresent(nested::setLicenses);
            component.addComponent(nested);
        }
        component.setHashes(hashes(jar));
        List<Property> properties = new ArrayList<>();
        properties.add(new Property("carousel:file", directory + "/" + file));
        try (JarFile opened = new JarFile(jar.toFile())) {
            Manifest manifest = opened.getManifest();
            Attributes headers = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String symbolicName = headers.getValue("Bundle-SymbolicName");
            if (symbolicName != null) {
                properties.add(new Property(
                        "carousel:bundle",
                        symbolicName.split(";", 2)[0].strip() + " " + headers.getValue("Bundle-Version")));
            }
            String licence = headers.getValue("Bundle-License");
            if (ofUser.contains(artifact)) {
                Licences.ofUser(artifact, licence).ifPresent(component::setLicenses);
            } else {
                component.setLicenses(Licences.of(artifact, licence));
            }
        }
        component.setProperties(properties);
        return component;
    }

    private static Component library(Artifact artifact) {
        Component component = new Component();
        component.setType(Component.Type.LIBRARY);
        component.setGroup(artifact.group());
        component.setName(artifact.name());
        component.setVersion(artifact.version());
        component.setPurl(artifact.packageUrl());
        component.setBomRef(artifact.packageUrl());
        component.setScope(Component.Scope.REQUIRED);
        return component;
    }

    private static List<Hash> hashes(Path jar) throws IOException {
        byte[] bytes = Files.readAllBytes(jar);
        return List.of(
                new Hash(Hash.Algorithm.SHA_256, digest("SHA-256", bytes)),
                new Hash(Hash.Algorithm.SHA_512, digest("SHA-512", bytes)));
    }

    private static String digest(String algorithm, byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e); // Every JDK provides these algorithms.
        }
    }
}
