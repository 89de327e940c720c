/** Runs a cluster node inside a Java application. */
module carousel.embedded {
    requires transitive carousel.api;
    requires transitive carousel.blocks;
    requires transitive osgi.core;
    requires carousel.framework;
    requires carousel.runtime;
    requires carousel.text;
    requires org.slf4j;

    // The automatic module carousel.runtime uses these modules, but cannot declare that itself.
    requires carousel.loop;
    requires io.netty.handler;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.epoll.linux.aarch_64;
    requires io.netty.transport.epoll.linux.x86_64;
    requires java.management;
    requires jdk.net;
    requires jdk.unsupported;

    exports carousel.embedded;
}
