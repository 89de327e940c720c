<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.3.0</version><relativePath>../..</relativePath></parent>
  <artifactId>carousel.embedded</artifactId>
  <name>Carousel Embedded</name>
  <description>Runs a cluster node inside a Java application</description>
  <properties><japicmp.skip>false</japicmp.skip><maven.javadoc.skip>false</maven.javadoc.skip></properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.blocks</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.framework</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- The exclusions remove older copies of the OSGi API. -->
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.log</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <!-- the bundles of a node -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.config</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.loop</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.totem</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.engine</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.udp</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.tcp</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.jce</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zlib</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cpg</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.quorum</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cmap</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cfg</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <!-- used only if the application also depends on them -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.totemudp</artifactId><version>${project.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.sctp</artifactId><version>${project.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zstd</artifactId><version>${project.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lz4</artifactId><version>${project.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzo2</artifactId><version>${project.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzma</artifactId><version>${project.version}</version><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>index</id><phase>process-classes</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <pathconvert property="bundles" refid="maven.runtime.classpath"/>
              <java classname="carousel.framework.BundleIndex" classpathref="maven.runtime.classpath" failonerror="true">
                <arg value="${project.build.outputDirectory}/META-INF/carousel-bundles.MF"/>
                <arg value="${project.basedir}/../distributions/common/defaults/start-levels.properties"/>
                <arg value="${bundles}"/>
              </java>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><addMavenDescriptor>false</addMavenDescriptor></archive></configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
