<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Maven needs this extension before it starts, so cnf/maven compiles it. This POM serves the linters and IDEs. -->
  <artifactId>carousel.incremental</artifactId>
  <name>Carousel Incremental Build</name>
  <properties><maven.deploy.skip>true</maven.deploy.skip></properties>
  <dependencies>
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-core</artifactId><version>3.10.3</version><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>
