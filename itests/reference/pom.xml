<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- The program of cnf/generate-reference, which generates reference pages from the definitions in the code. It is no bundle. -->
  <artifactId>carousel.itest.reference</artifactId>
  <dependencies>
    <!-- Puts every bundle of the product on one class path. -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.repository</artifactId><version>${project.version}</version><type>pom</type></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.launcher</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.demo</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><includeScope>runtime</includeScope><outputFile>${project.build.directory}/class-path</outputFile></configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
