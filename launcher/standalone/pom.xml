<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- A plain jar on the class path, outside the framework that it starts. -->
  <artifactId>carousel.launcher</artifactId>
  <name>Carousel Launcher</name>
  <dependencies>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.logging</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The launcher runs outside the framework, so it needs its own copy of carousel.text. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>copy-settings-reader</id><phase>prepare-package</phase><goals><goal>unpack-dependencies</goal></goals>
          <configuration>
            <includeArtifactIds>carousel.text</includeArtifactIds><includes>carousel/common/**/*.class,carousel/text/**/*.class</includes>
            <excludes>carousel/text/json/**</excludes>
            <outputDirectory>${project.build.outputDirectory}</outputDirectory>
            <overWriteReleases>true</overWriteReleases><overWriteSnapshots>true</overWriteSnapshots>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <!-- An outdated copy from the previous build would hide the new classes from the compiler. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>stale-copies</id><phase>initialize</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <delete>
                <fileset dir="${project.build.outputDirectory}" includes="carousel/common/**,carousel/text/**" erroronmissingdir="false">
                  <different targetdir="${maven.multiModuleProjectDirectory}/bundles/shared/common/target/classes"/>
                </fileset>
              </delete>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><addMavenDescriptor>false</addMavenDescriptor><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
