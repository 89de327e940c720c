<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../../cnf</relativePath></parent>
  <artifactId>carousel.recorder</artifactId>
  <name>Carousel Recorder</name>
  <dependencies>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.logging</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.log</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- two providers are on the class path of tests; this one is quiet -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><systemPropertyVariables><slf4j.provider>org.slf4j.nop.NOPServiceProvider</slf4j.provider></systemPropertyVariables></configuration>
      </plugin>
    </plugins>
  </build>
</project>
