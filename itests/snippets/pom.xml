<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Compiles the Java snippets of the manual. The dependencies are the libraries that the snippets may use. -->
  <artifactId>carousel.itest.snippets</artifactId>
  <properties>
    <!-- tests only: there is no jar to install -->
    <maven.install.skip>true</maven.install.skip>
  </properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.embedded</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel-sam-client</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.java</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- brings Spring, in the version of the sample -->
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.boot</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-spring</artifactId><version>7.12.0</version><scope>test</scope></dependency>
    <dependency><groupId>jakarta.inject</groupId><artifactId>jakarta.inject-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-junit4</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
