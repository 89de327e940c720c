<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- Imported by programs that use Carousel: its artifacts in one version. No parent, whose other versions are nobody's matter. -->
  <groupId>carousel</groupId>
  <artifactId>carousel.bom</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>
  <name>Carousel BOM</name>
  <description>Versions of Carousel's artifacts that belong together</description>
  <licenses><license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license></licenses>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>carousel</groupId><artifactId>carousel-sam-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel-shedlock</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.blocks</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.compression.bzip2</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lz4</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzma</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzo2</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zlib</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zstd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.bouncycastle</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.jce</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.libcrypto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.deployment</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.framework</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.ipc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.itest.satellites</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.itest.support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.logging</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.loop</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.metrics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.administration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.native</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.recorder</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.satellite</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.cfg</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.cmap</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.cpg</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.maglev</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.maglev.xdp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.mon</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.notify</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.nozzle</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.sam</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.service.satellite</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.shell</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.totem</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.totemudp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.transport.sctp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.transport.tcp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>carousel</groupId><artifactId>carousel.transport.udp</artifactId><version>${project.version}</version></dependency>
      <!-- Quarkus's BOM would select version 6, with which a node cannot start. -->
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><version>8.0.0</version></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
    </plugins>
  </build>
</project>
