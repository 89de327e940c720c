<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- A library and a command (./carousel simulate), not a bundle. Its tests are the scenarios in README.md. -->
  <artifactId>carousel.itest.simulator</artifactId>
  <properties>
    <carousel.test.compilers>${carousel.optimising}</carousel.test.compilers>
    <carousel.build.inputs>
      itests/system/src/test/resources itests/doubles/src/main/resources itests/simulator/spec/scenarios
    </carousel.build.inputs>
  </properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.totem</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.quorum</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.service.sam</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.satellites</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Older nodes run these jars. They are resources, so that every copy of target/classes has them. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>older-release</id><phase>generate-resources</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <property file="${project.basedir}/../doubles/src/main/resources/previous-release.properties"/>
              <untar src="${project.basedir}/../system/src/test/resources/full-${previous.release}.tar.gz" compression="gzip" overwrite="false"
                     dest="${project.build.outputDirectory}/carousel/itest/simulator">
                <patternset includes="bundles/carousel.knet-*.jar,bundles/carousel.totem-*.jar"/>
                <flattenmapper/>
              </untar>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <!-- what ./carousel runs the module's commands with -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><includeScope>runtime</includeScope><outputFile>${project.build.directory}/class-path</outputFile></configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
