<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!--
    The implementation behind carousel.embedded, as one jar. Felix has a copy of the OSGi API that applications compile against,
    and Java's module system allows a package in one jar only.
  -->
  <artifactId>carousel.runtime</artifactId>
  <name>Carousel Runtime</name>
  <description>The bundles and the OSGi framework of an embedded node</description>
  <properties><carousel.build.inputs>launcher/distributions/common/defaults/start-levels.properties</carousel.build.inputs></properties>
  <dependencies>
    <!-- Everything in the scope "provided" is merged into the jar. -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.tls</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.config</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.totem</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.engine</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.udp</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.tcp</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.jce</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zlib</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cpg</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.quorum</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cmap</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cfg</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.log</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <!-- The others stay separate jars. The exclusions remove further copies of the OSGi API. -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.blocks</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.loop</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.framework</artifactId><version>${project.version}</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>org.apache.felix</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><scope>runtime</scope></dependency>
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
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>merge</id><phase>process-classes</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <delete dir="${project.build.outputDirectory}"/>
              <unzip dest="${project.build.outputDirectory}">
                <restrict>
                  <difference><path refid="maven.test.classpath"/><path refid="maven.runtime.classpath"/></difference>
                  <name name="**/*.jar" handledirsep="true"/>
                </restrict>
                <patternset>
                  <exclude name="module-info.class"/>
                  <exclude name="META-INF/MANIFEST.MF"/>
                  <exclude name="META-INF/DEPENDENCIES"/>
                  <exclude name="META-INF/NOTICE"/>
                  <exclude name="META-INF/native-image/**"/>
                  <!-- osgi.core contains these packages. -->
                  <exclude name="org/osgi/**"/>
                </patternset>
              </unzip>
              <concat destfile="${project.build.outputDirectory}/META-INF/NOTICE" binary="true">
                <zipentry zipfile="${org.apache.felix:org.apache.felix.framework:jar}" name="META-INF/NOTICE"/>
                <zipentry zipfile="${org.apache.felix:org.apache.felix.log:jar}" name="META-INF/NOTICE"/>
              </concat>
              <pathconvert property="bundles" refid="maven.test.classpath"/>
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
        <configuration><archive>
          <addMavenDescriptor>false</addMavenDescriptor>
          <manifestEntries><Automatic-Module-Name>carousel.runtime</Automatic-Module-Name></manifestEntries>
        </archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
