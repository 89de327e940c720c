<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.6.0</version><relativePath>../../cnf</relativePath></parent>
  <artifactId>carousel.api</artifactId>
  <name>Carousel API</name>
  <description>The API for applications and providers that run in a Carousel node</description>
  <properties><baseline1.skip>false</baseline1.skip><maven.javadoc.skip>false</maven.javadoc.skip></properties>
</project>
