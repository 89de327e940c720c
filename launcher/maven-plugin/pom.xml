<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <artifactId>carousel-maven-plugin</artifactId>
  <packaging>maven-plugin</packaging>
  <name>Carousel Maven Plugin</name>
  <description>Builds a custom distribution of Carousel in a project of its own</description>
  <prerequisites><maven>3.10.0</maven></prerequisites>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.distributor</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-core</artifactId><version>3.10.3</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.maven.plugin-tools</groupId><artifactId>maven-plugin-annotations</artifactId><version>3.16.0</version><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-plugin-plugin</artifactId><version>3.16.0</version>
        <configuration><goalPrefix>carousel</goalPrefix><extractors><extractor>java-annotations</extractor></extractors></configuration>
      </plugin>
    </plugins>
  </build>
</project>
