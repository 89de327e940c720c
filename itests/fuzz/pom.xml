<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Commands (./carousel fuzz knet, ipc, network): a coverage-guided fuzzer over the receive path, the IPC server and the other network parsers; no bundle. Its tests replay the stored corpus. -->
  <artifactId>carousel.itest.fuzz</artifactId>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.ipc</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.satellite.link</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.tcp</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.maglev</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.satellite</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.console</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.administration</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.sam</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.cluster</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId></dependency>
    <!-- link managers on virtual time, and every provider -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.verify</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-api</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- what ./carousel runs the module's command with -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><includeScope>runtime</includeScope><outputFile>${project.build.directory}/class-path</outputFile></configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
