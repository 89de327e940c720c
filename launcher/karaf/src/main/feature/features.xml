<?xml version="1.0" encoding="UTF-8"?>
<!-- The engine starts after the node's other bundles and before applications, which have start level 80. -->
<features name="carousel-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <feature name="carousel" version="${project.version}" description="A Corosync-compatible cluster node and the carousel:* commands">
    <configfile finalname="${karaf.etc}/corosync.conf">mvn:carousel/carousel.karaf/${project.version}/conf/corosync</configfile>
    <config name="org.apache.karaf.command.acl.carousel">
      cpgtool = viewer
      links = viewer
      providers = viewer
      ring = viewer
      services = viewer
      watch = viewer
      * = admin
    </config>
    <!-- Installed only if Karaf has no Declarative Services. Karaf's own scr feature would need a download. -->
    <bundle start-level="30" dependency="true">mvn:org.osgi/org.osgi.service.component/1.5.1</bundle>
    <bundle start-level="30" dependency="true">mvn:org.apache.felix/org.apache.felix.scr/${scr.version}</bundle>
    <bundle start-level="55">mvn:com.google.code.gson/gson/${gson.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-common/${netty.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-buffer/${netty.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-resolver/${netty.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-transport/${netty.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-transport-native-unix-common/${netty.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-transport-classes-epoll/${netty.version}</bundle>
    <bundle start-level="55">mvn:io.netty/netty-transport-native-epoll/${netty.version}/jar/linux-x86_64</bundle>
    <bundle start-level="55">mvn:io.netty/netty-transport-native-epoll/${netty.version}/jar/linux-aarch_64</bundle>
    <bundle start-level="55">mvn:carousel/carousel.karaf/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.api/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.text/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.replacement/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.blocks/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.config/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.loop/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.knet/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.totem/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.totemudp/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.transport.udp/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.crypto.jce/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.crypto.bouncycastle/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.compression.zlib/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.service.cfg/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.service.cmap/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.service.cpg/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.service.quorum/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.shell/${project.version}</bundle>
    <bundle start-level="65">mvn:carousel/carousel.engine/${project.version}</bundle>
  </feature>

  <feature name="carousel-ipc" version="${project.version}" description="The sockets for Corosync's tools, Pacemaker and other C clients">
    <feature version="${project.version}">carousel</feature>
    <bundle start-level="55" dependency="true">mvn:net.java.dev.jna/jna/${jna.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.native/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.ipc/${project.version}</bundle>
  </feature>

  <feature name="carousel-metrics" version="${project.version}" description="The node's statistics for Prometheus and JMX">
    <feature version="${project.version}">carousel</feature>
    <bundle start-level="55" dependency="true">mvn:com.google.code.findbugs/jsr305/${jsr305.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:io.prometheus/prometheus-metrics-config/${prometheus.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:io.prometheus/prometheus-metrics-model/${prometheus.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:io.prometheus/prometheus-metrics-exposition-textformats/${prometheus.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:io.prometheus/prometheus-metrics-exporter-common/${prometheus.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:io.prometheus/prometheus-metrics-exporter-httpserver/${prometheus.version}</bundle>
    <bundle start-level="70">mvn:carousel/carousel.metrics/${project.version}</bundle>
  </feature>

  <feature name="carousel-compression" version="${project.version}" description="The compression models other than zlib">
    <feature version="${project.version}">carousel</feature>
    <bundle start-level="55" dependency="true">mvn:at.yawk.lz4/lz4-java/${lz4.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:com.github.luben/zstd-jni/${zstd.version}</bundle>
    <bundle start-level="55" dependency="true">mvn:org.tukaani/xz/${xz.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.compression.bzip2/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.compression.lz4/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.compression.lzma/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.compression.lzo2/${project.version}</bundle>
    <bundle start-level="60">mvn:carousel/carousel.compression.zstd/${project.version}</bundle>
  </feature>
</features>
