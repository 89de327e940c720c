<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- A plain jar without dependencies, for the class path of supervised applications. -->
  <artifactId>carousel-sam-client</artifactId>
  <name>Carousel SAM Client</name>
  <properties><japicmp.skip>false</japicmp.skip><maven.javadoc.skip>false</maven.javadoc.skip></properties>
  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><addMavenDescriptor>false</addMavenDescriptor><manifestFile>src/main/MANIFEST.MF</manifestFile></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
