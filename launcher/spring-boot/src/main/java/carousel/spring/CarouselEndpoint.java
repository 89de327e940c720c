package carousel.spring;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.os.FileErrors;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.admin.Administration;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.lang.Nullable;

/**
 * Offers the node's {@link Administration} over HTTP. It is not a JMX endpoint, because the coordinator has its own bean.
 *
 * <p>Optional parameters have Spring's {@code Nullable}, because Spring Boot 3 does not recognise JSpecify's. All are
 * strings, so that a wrong value gets this class's message and not a generic one.
 */
@WebEndpoint(id = "carousel")
final class CarouselEndpoint {
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;
    private static final int OUTCOME_UNKNOWN = 504;
    private static final long MAX_NODE_ID = 0xFFFF_FFFFL;

    /** Excludes separators and a leading dot, so that a name cannot lead out of the backup directory. */
    private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.:+-]{0,199}");

    private final Administration administration;
    private final EndpointProperties properties;

    CarouselEndpoint(Administration administration, EndpointProperties properties) {
        this.administration = administration;
        this.properties = properties;
    }

    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> status() {
        return read("status");
    }

    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> read(@Selector String view) {
        return respond(() -> switch (view) {
            case "status" -> EndpointViews.status(administration);
            case "members" -> members();
            case "locks" ->
                Map.of(
                        "locks",
                        administration.locks().stream().map(EndpointViews::lock).toList());
            default -> throw new Rejection(NOT_FOUND, "GET has only the paths status, members and locks.");
        });
    }

    /** The parameters also make Spring require a JSON body, which a form on another web site cannot send. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> write(
            @Selector String operation,
            @Nullable String name,
            @Nullable String fencingToken,
            @Nullable String nodeId,
            @Nullable String addresses,
            @Nullable String file) {
        return respond(() -> switch (operation) {
            case "release" -> release(name, fencingToken);
            case "add-member" -> change(() -> administration.addMember(nodeId(nodeId), links(addresses)));
            case "remove-member" -> change(() -> administration.removeMember(nodeId(nodeId)));
            case "backup" -> backup(file);
            case "restore" -> restore(file);
            case "continue" -> change(administration::continueAfterLoss);
            case "start-empty" -> change(administration::startEmpty);
            case "recover" -> change(administration::forceRecovery);
            default ->
                throw new Rejection(
                        NOT_FOUND,
                        "POST has only the paths release, add-member, remove-member, backup, restore, continue,"
                                + " start-empty and recover.");
        });
    }

    private Map<String, Object> members() {
        return Map.of(
                "members",
                administration.members().stream().map(EndpointViews::member).toList());
    }

    private Map<String, Object> change(Runnable operation) {
        checkChangesAllowed();
        operation.run();
        return members();
    }

    private Map<String, Object> release(@Nullable String name, @Nullable String fencingToken) {
        checkChangesAllowed();
        String lock = required("name", name);
        long token = number("fencingToken", fencingToken);
        if (!administration.forceRelease(lock, token)) {
            throw new Rejection(CONFLICT, "\"" + lock + "\" has no holder with the token " + token + ".");
        }
        return Map.of("released", lock);
    }

    private Map<String, Object> backup(@Nullable String name) throws IOException {
        Path file = backupFile(name);
        if (!Files.isDirectory(backupDirectory())) { // createDirectories rejects a symbolic link to a directory.
            Files.createDirectories(backupDirectory());
        }
        return EndpointViews.backup(administration.backup(file));
    }

    private Map<String, Object> restore(@Nullable String name) throws IOException {
        checkChangesAllowed();
        return EndpointViews.backup(administration.restore(backupFile(name)));
    }

    private void checkChangesAllowed() {
        if (!properties.allowChanges()) {
            throw new Rejection(
                    FORBIDDEN,
                    "Changes are disabled. Set " + EndpointProperties.PREFIX + ".allow-changes=true, or use JMX.");
        }
    }

    private Path backupDirectory() {
        String directory = properties.backupDirectory();
        if (directory == null || directory.isBlank()) {
            throw new Rejection(
                    FORBIDDEN,
                    "Backup files are disabled. Set " + EndpointProperties.PREFIX + ".backup-directory, or use JMX.");
        }
        return Path.of(directory.strip()).toAbsolutePath();
    }

    private Path backupFile(@Nullable String file) {
        Path directory = backupDirectory();
        String name = required("file", file);
        if (!FILE_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("The field \"file\" is \"" + name + "\", expected a name without a"
                    + " directory: up to 200 letters, digits and underscores, and . : + - after the first.");
        }
        return directory.resolve(name);
    }

    private static int nodeId(@Nullable String text) {
        long nodeId = number("nodeId", text);
        if (nodeId < 1 || nodeId > MAX_NODE_ID) {
            throw new IllegalArgumentException("The node id is " + nodeId + ", expected 1 to " + MAX_NODE_ID + ".");
        }
        return (int) nodeId;
    }

    private static List<String> links(@Nullable String addresses) {
        return addresses == null || addresses.isBlank()
                ? List.of()
                : Stream.of(addresses.split(",", -1)).map(String::strip).toList();
    }

    private static long number(String field, @Nullable String text) {
        try {
            return Long.parseLong(required(field, text).strip());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "The field \"" + field + "\" is \"" + text + "\", expected a whole number.", e);
        }
    }

    private static String required(String field, @Nullable String value) {
        if (value == null) {
            throw new IllegalArgumentException("The request lacks the field \"" + field + "\".");
        }
        return value;
    }

    private interface Request {
        Map<String, Object> run() throws IOException;
    }

    /** Puts failures into the response, because Spring Boot's error page hides an exception's message by default. */
    private static WebEndpointResponse<Map<String, Object>> respond(Request request) {
        try {
            return new WebEndpointResponse<>(request.run());
        } catch (Rejection e) {
            return error(e.status, e.getMessage());
        } catch (IllegalArgumentException e) {
            return error(BAD_REQUEST, e.getMessage());
        } catch (OutcomeUnknownException e) {
            return error(OUTCOME_UNKNOWN, "The outcome is unknown. " + e.getMessage());
        } catch (CorosyncException e) {
            return error(e.status() == CorosyncStatus.TRY_AGAIN ? UNAVAILABLE : CONFLICT, e.getMessage());
        } catch (IllegalStateException e) {
            return error(CONFLICT, e.getMessage());
        } catch (IOException e) {
            boolean isOnlyFileName = e instanceof FileSystemException failure && failure.getReason() == null;
            return error(CONFLICT, isOnlyFileName ? e.getMessage() + ": " + FileErrors.reason(e) : e.getMessage());
        }
    }

    private static WebEndpointResponse<Map<String, Object>> error(int status, @Nullable String message) {
        return new WebEndpointResponse<>(Map.of("error", String.valueOf(message)), status);
    }

    private static final class Rejection extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int status;

        Rejection(int status, String message) {
            super(message);
            this.status = status;
        }
    }
}
