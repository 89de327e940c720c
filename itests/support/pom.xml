<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../../cnf</relativePath></parent>
  <!-- Runs a cluster inside a test's JVM. See docs/java/testing.md. -->
  <artifactId>carousel.itest.support</artifactId>
  <name>Carousel Test Support</name>
  <properties><maven.javadoc.skip>false</maven.javadoc.skip></properties>
  <dependencies>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.framework</artifactId><version>${project.version}</version></dependency>
    <!-- optional, so that users depend only on the test framework that they use -->
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam</artifactId><version>${pax.exam.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><optional>true</optional></dependency>
  </dependencies>
</project>
