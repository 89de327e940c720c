<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Commands (./carousel verify knet, ipc, maglev): captured traffic of libknet against the link manager and all its providers, and recorded exchanges of libqb against the IPC server, vectors against the balancer; no bundle. -->
  <artifactId>carousel.itest.verify</artifactId>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.ipc</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.maglev</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.maglev.xdp</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId></dependency>
    <!-- found by class name -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.jce</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zlib</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.zstd</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lz4</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzo2</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.lzma</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.compression.bzip2</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.crypto.bouncycastle</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- what ./carousel runs the module's command with -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><includeScope>runtime</includeScope><outputFile>${project.build.directory}/class-path</outputFile></configuration></execution>
          <!-- for cnf/checks/check-kernels -->
          <execution><id>test-class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputFile>${project.build.directory}/test-class-path</outputFile></configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
