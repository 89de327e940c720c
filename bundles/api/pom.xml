<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../../cnf</relativePath></parent>
  <artifactId>carousel.api</artifactId>
  <name>Carousel API</name>
  <description>The API for applications and providers that run in a Carousel node</description>
  <properties><maven.javadoc.skip>false</maven.javadoc.skip></properties>
  <build>
    <plugins>
      <plugin>
        <!-- docs/java/README.md has the same groups. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <excludePackageNames>carousel.api.internal:carousel.api.internal.*:carousel.api.os:carousel.api.process</excludePackageNames>
          <groups>
            <group><title>For applications</title><packages>carousel.api:carousel.api.cfg:carousel.api.cmap:carousel.api.cpg:carousel.api.node:carousel.api.quorum:carousel.api.sam:carousel.api.satellite</packages></group>
            <group><title>For providers</title><packages>carousel.api.compression:carousel.api.config:carousel.api.crypto:carousel.api.ipc:carousel.api.loop:carousel.api.service:carousel.api.transport</packages></group>
            <group><title>Value types</title><packages>carousel.api.knet:carousel.api.totem</packages></group>
          </groups>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
