<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Benchmarks (JMH). The build compiles them and gathers their class path in target/lib; ./run-jmh runs them. They may use internals. -->
  <artifactId>carousel.benchmarks</artifactId>
  <dependencies>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.loop</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.native</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.totem</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.service.maglev</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.service.maglev.xdp</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.transport.udp</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.transport.sctp</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.transport.tcp</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.crypto.jce</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.crypto.bouncycastle</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.compression.zlib</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.compression.zstd</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.compression.lz4</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.compression.lzo2</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.compression.lzma</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.compression.bzip2</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>${netty.platform}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId></dependency>
    <dependency>
      <groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>1.1.6.Final</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <!-- run-jgroups takes it from the merged jar of the samples, as a program has it -->
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.embedded</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- what JMH generates passes no linter -->
          <compilerId>javac</compilerId>
          <proc combine.self="override"/>
          <compilerArgs combine.self="override"/>
          <annotationProcessorPaths combine.self="override">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>class-path</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
          <configuration><includeScope>runtime</includeScope><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
        </execution><execution>
          <id>jgroups-raft</id><phase>package</phase><goals><goal>copy</goal></goals>
          <configuration>
            <artifactItems>
              <artifactItem><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId></artifactItem>
            </artifactItems>
            <outputDirectory>${project.build.directory}/raft</outputDirectory>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
