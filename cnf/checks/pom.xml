<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- A reactor of its own, for the script check-borders: the product's build does not know of it. -->
  <groupId>carousel</groupId>
  <artifactId>carousel.checks</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>
  <modules>
    <module>../..</module>
    <module>borders</module>
  </modules>
</project>
