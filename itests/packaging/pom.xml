<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Compiles and runs programs with exactly the jars that Maven gives an application that depends on carousel.embedded. -->
  <artifactId>carousel.itest.packaging</artifactId>
  <properties>
    <!-- tests only: there is no jar to install -->
    <maven.install.skip>true</maven.install.skip>
  </properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.embedded</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>compile-scope</id><phase>generate-test-resources</phase><goals><goal>build-classpath</goal></goals>
            <configuration><includeScope>compile</includeScope><outputFile>${project.build.directory}/compile-scope</outputFile></configuration>
          </execution>
          <execution><id>runtime-scope</id><phase>generate-test-resources</phase><goals><goal>build-classpath</goal></goals>
            <configuration><includeScope>runtime</includeScope><outputFile>${project.build.directory}/runtime-scope</outputFile></configuration>
          </execution>
          <execution><id>old-netty</id><phase>generate-test-resources</phase><goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems><artifactItem><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><version>4.1.118.Final</version></artifactItem></artifactItems>
              <outputDirectory>${project.build.directory}/old-netty</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
