<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../../cnf</relativePath></parent>
  <artifactId>carousel.karaf</artifactId>
  <name>Carousel for Karaf</name>
  <description>Features for Apache Karaf, and the bundle that replaces Carousel's launcher there</description>
  <dependencies>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>
    <!-- the bundles that the features list -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.blocks</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.bzip2</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lz4</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzma</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzo2</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zlib</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zstd</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.config</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.bouncycastle</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.jce</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.engine</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.ipc</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.loop</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.replacement</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.metrics</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.native</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cfg</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cmap</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.cpg</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.quorum</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.shell</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.totem</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.totemudp</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.udp</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Copies the artifacts to target/system in Karaf's layout, for a Karaf that cannot use the local Maven repository. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>system</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
          <configuration><includeScope>runtime</includeScope><useRepositoryLayout>true</useRepositoryLayout><outputDirectory>${project.build.directory}/system</outputDirectory></configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>features</id><phase>package</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <property name="own" value="${project.build.directory}/system/carousel/${project.artifactId}/${project.version}/${project.build.finalName}"/>
              <copy file="${project.build.directory}/${project.build.finalName}.jar" tofile="${own}.jar" overwrite="true"/>
              <copy file="src/main/feature/corosync.conf" tofile="${own}-corosync.conf" overwrite="true"/>
              <copy file="src/main/feature/features.xml" tofile="${own}-features.xml" overwrite="true">
                <filterchain><expandproperties/></filterchain>
              </copy>
              <attachartifact file="${own}-corosync.conf" classifier="corosync" type="conf"/>
              <attachartifact file="${own}-features.xml" classifier="features" type="xml"/>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Karaf itself, for KarafIT. -->
      <id>all</id>
      <activation><property><name>it.test</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <executions><execution><id>karaf</id><phase>pre-integration-test</phase><goals><goal>copy</goal></goals>
              <configuration>
                <artifactItems>
                  <artifactItem><groupId>org.apache.karaf</groupId><artifactId>apache-karaf</artifactId><version>${karaf.version}</version><type>tar.gz</type>
                    <outputDirectory>${project.build.directory}</outputDirectory><destFileName>karaf.tar.gz</destFileName><overWrite>true</overWrite></artifactItem>
                </artifactItems>
              </configuration>
            </execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
