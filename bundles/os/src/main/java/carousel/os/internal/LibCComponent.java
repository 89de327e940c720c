package carousel.os.internal;

import carousel.api.internal.SocketMarks;
import carousel.api.internal.os.HostNames;
import carousel.api.internal.os.LocalDatagrams;
import carousel.api.internal.os.LocalSockets;
import carousel.api.internal.os.ProcessControl;
import carousel.api.internal.os.SharedMemory;
import carousel.api.internal.os.SocketErrors;
import carousel.api.internal.os.VirtualInterfaces;
import carousel.api.internal.os.Watchdogs;
import java.util.ArrayList;
import java.util.List;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the services that need the C library. If JNA cannot load, for example because its library is on a noexec
 * file system, none are registered and the node runs without them.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=socket-errors")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=local-datagrams")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=process-control")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=local-sockets")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=shared-memory")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=host-names")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=virtual-interfaces")
@Capability(namespace = SocketErrors.NAMESPACE, attribute = "name=watchdogs")
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"carousel.api.internal.os.LocalSockets\"",
        effective = "active")
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"carousel.api.internal.os.SharedMemory\"",
        effective = "active")
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"carousel.api.internal.os.VirtualInterfaces\"",
        effective = "active")
public final class LibCComponent {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    @Activate
    public LibCComponent(BundleContext context) {
        try {
            SocketErrors socketErrors = new LibCSocketErrors();
            LocalDatagrams localDatagrams = new LibCLocalDatagrams();
            ProcessControl control = new LibCProcessControl();
            LocalSockets localSockets = new LibCLocalSockets();
            SharedMemory sharedMemory = new LibCSharedMemory();
            HostNames hostNames = new LibCHostNames();
            VirtualInterfaces virtualInterfaces = new LibCVirtualInterfaces();
            registrations.add(context.registerService(SocketErrors.class, socketErrors, null));
            registrations.add(context.registerService(LocalDatagrams.class, localDatagrams, null));
            registrations.add(context.registerService(ProcessControl.class, control, null));
            registrations.add(context.registerService(LocalSockets.class, localSockets, null));
            registrations.add(context.registerService(SharedMemory.class, sharedMemory, null));
            registrations.add(context.registerService(HostNames.class, hostNames, null));
            registrations.add(context.registerService(VirtualInterfaces.class, virtualInterfaces, null));
            registrations.add(context.registerService(Watchdogs.class, new LibCWatchdogs(), null));
            registrations.add(context.registerService(SocketMarks.class, new LibCSocketMarks(), null));
        } catch (LinkageError e) {
            LOGGER.warn("The C library cannot be called, so the node runs without native features: {}", reason(e));
            LOGGER.debug("JNA cannot load.", e);
        }
    }

    @Deactivate
    void deactivate() {
        registrations.forEach(ServiceRegistration::unregister);
    }

    private static String reason(Throwable error) {
        return String.valueOf(error.getMessage()).lines().findFirst().orElse("") + " ("
                + error.getClass().getName() + ")";
    }
}
