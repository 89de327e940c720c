<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../../cnf</relativePath></parent>
  <artifactId>carousel.service.sam</artifactId>
  <name>Carousel Service SAM</name>
  <properties><carousel.test.compilers>${carousel.optimising}</carousel.test.compilers></properties>
  <dependencies>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel-sam-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- bnd copies the client's protocol into the classes, where it would hide a newer one from the next build. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>stale-copies</id><phase>initialize</phase><goals><goal>run</goal></goals>
          <configuration><target><delete dir="${project.build.outputDirectory}/carousel/sam"/></target></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
