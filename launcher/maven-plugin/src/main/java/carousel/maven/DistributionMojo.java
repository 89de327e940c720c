package carousel.maven;

import carousel.distributor.Artifact;
import carousel.distributor.CustomDistribution;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.inject.Inject;
import org.apache.maven.RepositoryUtils;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;
import org.apache.maven.project.MavenProjectHelper;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.RepositorySystemSession;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.resolution.DependencyResolutionException;

/**
 * Builds a distribution from a bndrun file, the project's dependencies, and the release of Carousel that has this
 * plugin's version. It writes the directory {@code target/node}, an archive, an SBOM, a Debian package and an RPM.
 */
@Mojo(
        name = "distribution",
        defaultPhase = LifecyclePhase.PACKAGE,
        requiresDependencyResolution = ResolutionScope.RUNTIME,
        threadSafe = true)
@SuppressWarnings("NullAway.Init") // Maven sets the parameters.
public final class DistributionMojo extends AbstractMojo {
    /** The distribution's name: lower-case letters, digits and dashes. */
    @Parameter(required = true)
    private String name;

    /** The file that selects the features. */
    @Parameter(defaultValue = "${project.basedir}/node.bndrun")
    private File bndrun;

    /** The directory with the settings that the distribution ships. */
    @Parameter(defaultValue = "${project.basedir}/etc")
    private File etc;

    /** Whether to build the Debian package and the RPM, which need the features {@code ipc} and {@code os}. */
    @Parameter(property = "carousel.packages", defaultValue = "true")
    private boolean packages;

    @Parameter(defaultValue = "${plugin.version}", readonly = true)
    private String release;

    @Parameter(defaultValue = "${project}", readonly = true)
    private MavenProject project;

    @Parameter(defaultValue = "${repositorySystemSession}", readonly = true)
    private RepositorySystemSession session;

    private final RepositorySystem repositories;
    private final MavenProjectHelper projects;

    @Inject
    public DistributionMojo(RepositorySystem repositories, MavenProjectHelper projects) {
        this.repositories = repositories;
        this.projects = projects;
    }

    @Override
    public void execute() throws MojoExecutionException, MojoFailureException {
        try {
            build();
        } catch (IllegalArgumentException e) {
            throw new MojoFailureException(e.getMessage(), e);
        } catch (IOException | DependencyResolutionException e) {
            throw new MojoExecutionException("Cannot build the distribution " + name + ": " + e.getMessage(), e);
        }
    }

    private void build() throws IOException, DependencyResolutionException {
        List<org.eclipse.aether.artifact.Artifact> platform = resolvePlatform();
        CustomDistribution distribution = new CustomDistribution(
                Path.of(project.getBuild().getDirectory()),
                name,
                timestamp(),
                jarsOf(platform),
                jarsOf(RepositoryUtils.toArtifacts(project.getArtifacts())));
        for (String type : List.of("tar.gz", "cdx.json", "deb", "rpm")) {
            Files.deleteIfExists(output(type)); // A failed build must not leave the results of an earlier one.
        }
        distribution.assemble(platform.get(0).getPath(), bndrun.toPath(), ownBundles(), project.getVersion());
        distribution.addSettings(etc.toPath());
        distribution.writeArchive(attached("tar.gz"));
        distribution.writeSbom(attached("cdx.json"));
        if (packages) {
            try {
                distribution.writeDebianPackage(attached("deb"));
                distribution.writeRpm(attached("rpm"));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        e.getMessage() + ". Require it in " + bndrun
                                + ", or set the property carousel.packages to false",
                        e);
            }
        }
    }

    /** Returns the archive of the distribution {@code minimal}, followed by all jars of the release. */
    private List<org.eclipse.aether.artifact.Artifact> resolvePlatform() throws DependencyResolutionException {
        Dependency archive =
                new Dependency(new DefaultArtifact("carousel:carousel.distribution.minimal:zip:" + release), "runtime");
        CollectRequest dependencies =
                new CollectRequest(List.of(archive), null, project.getRemoteProjectRepositories());
        return repositories
                .resolveDependencies(session, new DependencyRequest(dependencies, null))
                .getArtifactResults()
                .stream()
                .map(ArtifactResult::getArtifact)
                .toList();
    }

    private static Map<Path, Artifact> jarsOf(Collection<org.eclipse.aether.artifact.Artifact> artifacts) {
        Map<Path, Artifact> jars = new LinkedHashMap<>();
        for (org.eclipse.aether.artifact.Artifact jar : artifacts) {
            if (jar.getExtension().equals("jar")) {
                jars.put(
                        jar.getPath(),
                        new Artifact(jar.getGroupId(), jar.getArtifactId(), jar.getBaseVersion(), jar.getClassifier()));
            }
        }
        return jars;
    }

    /** Returns the jars that the POM names. Their dependencies are included only if a bundle needs them. */
    private List<Path> ownBundles() {
        List<Path> bundles = new ArrayList<>();
        for (org.apache.maven.artifact.Artifact artifact : project.getArtifacts()) {
            // The trail of a direct dependency consists of the project and that dependency.
            if (artifact.getDependencyTrail().size() == 2
                    && artifact.getArtifactHandler().getExtension().equals("jar")) {
                bundles.add(artifact.getFile().toPath());
            }
        }
        return bundles;
    }

    /** Returns Maven's time for reproducible builds, which is a date or seconds since 1970, or else the current time. */
    private Instant timestamp() {
        String value = project.getProperties()
                .getProperty("project.build.outputTimestamp", "")
                .strip();
        if (value.length() < 2) { // Maven's plugins take one character as "off".
            return Instant.now();
        }
        try {
            return value.matches("[0-9]{2,11}")
                    ? Instant.ofEpochSecond(Long.parseLong(value))
                    : OffsetDateTime.parse(value).toInstant();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "project.build.outputTimestamp is \"" + value + "\", expected a time such as 2027-01-01T00:00:00Z",
                    e);
        }
    }

    private Path output(String type) {
        return Path.of(project.getBuild().getDirectory(), project.getBuild().getFinalName() + "." + type);
    }

    /** Returns an output file, which "mvn install" and "mvn deploy" then publish. */
    private Path attached(String type) {
        Path file = output(type);
        getLog().info("Building " + file);
        projects.attachArtifact(project, type, file.toFile());
        return file;
    }
}
