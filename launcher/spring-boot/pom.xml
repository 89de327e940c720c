<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- One jar for Spring Boot 3 and 4, compiled against the older. itests/spring-boot tests it with both. -->
  <artifactId>carousel-spring-boot-starter</artifactId>
  <name>Carousel Spring Boot Starter</name>
  <description>Runs a cluster node as a Spring bean, with health checks, metrics, a ShedLock provider and a LockRegistry</description>
  <properties>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <japicmp.skip>false</japicmp.skip>
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <spring-boot4.version>4.2.1</spring-boot4.version>
    <shedlock.version>6.6.1</shedlock.version>
    <spring-integration.version>6.5.10</spring-integration.version>
    <micrometer.version>1.16.9</micrometer.version>
  </properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.embedded</artifactId><version>${project.version}</version></dependency>
    <!-- The provider is configured only if the application itself depends on ShedLock. -->
    <dependency><groupId>carousel</groupId><artifactId>carousel-shedlock</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>net.javacrumbs.shedlock</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-core</artifactId><version>${shedlock.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot3.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-actuator</artifactId><version>${spring-boot3.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot4.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId><version>${spring-integration.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <!-- Spring's classes carry these annotations, and javac warns if it cannot find them. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.19.2</version><scope>provided</scope></dependency>
    <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><version>3.0.2</version><scope>provided</scope></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The processor generates the metadata from which IDEs complete and explain the properties. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>true</parameters>
          <proc combine.self="override"/>
          <annotationProcessorPaths>
            <path><groupId>org.springframework.boot</groupId><artifactId>spring-boot-configuration-processor</artifactId><version>${spring-boot3.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive>
          <addMavenDescriptor>false</addMavenDescriptor>
          <manifestEntries><Automatic-Module-Name>carousel.spring</Automatic-Module-Name></manifestEntries>
        </archive></configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
