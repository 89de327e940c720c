<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- A bundle like any other. The sources "forbidden" differ from "allowed" by one import: a private package of the engine. -->
  <artifactId>carousel.check.borders</artifactId>
  <properties>
    <sources>allowed</sources>
  </properties>
  <dependencies>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.engine</artifactId><version>${project.version}</version></dependency>
  </dependencies>
  <build>
    <sourceDirectory>src/${sources}/java</sourceDirectory>
    <directory>target/${sources}</directory>
  </build>
</project>
