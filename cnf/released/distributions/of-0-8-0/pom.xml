<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.distributions</artifactId><version>0.8.0</version></parent>
  <artifactId>carousel.distribution.of-0-8-0</artifactId>
  <packaging>pom</packaging>
  <!-- The bundle list is regenerated whenever node.bndrun changes. -->
  <properties><distribution.name>of-0-8-0</distribution.name><fail.on.changes>false</fail.on.changes></properties>
  <build>
    <plugins>
      <plugin><groupId>biz.aQute.bnd</groupId><artifactId>bnd-resolver-maven-plugin</artifactId></plugin>
      <plugin><groupId>biz.aQute.bnd</groupId><artifactId>bnd-export-maven-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
