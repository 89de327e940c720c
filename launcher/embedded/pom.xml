<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <artifactId>carousel.embedded</artifactId>
  <name>Carousel Embedded</name>
  <description>Runs a cluster node inside a Java application</description>
  <properties><japicmp.skip>false</japicmp.skip><maven.javadoc.skip>false</maven.javadoc.skip></properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.blocks</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>carousel</groupId><artifactId>carousel.text</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- ClusterNode.install and ClusterNode.context return its types. -->
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><version>8.0.0</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.runtime</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <!-- Applications get these two through carousel.runtime, outside their compile scope. -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.framework</artifactId><version>${project.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>org.apache.felix</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- These tests mostly wait for rings to form, and the last modules of the build wait for them. This order starts the longest class early. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><forkCount>2</forkCount><runOrder>alphabetical</runOrder></configuration>
      </plugin>
      <plugin>
        <!-- The descriptor requires modules of the runtime scope, which the compiler plugin does not see. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>module</id><phase>prepare-package</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <delete dir="${project.build.directory}/module"/>
              <copy todir="${project.build.directory}/module"><fileset dir="${project.build.outputDirectory}"/></copy>
              <pathconvert property="module.path">
                <restrict>
                  <union><path refid="maven.runtime.classpath"/><file file="${carousel:carousel.framework:jar}"/><file file="${carousel:carousel.text:jar}"/></union>
                  <name name="**/*.jar" handledirsep="true"/>
                </restrict>
              </pathconvert>
              <exec executable="${java.home}/bin/javac" failonerror="true">
                <arg line="-J-XX:TieredStopAtLevel=1 -Xlint:-module --release ${maven.compiler.release} --module-version ${project.version}"/>
                <arg value="--module-path"/><arg value="${module.path}"/>
                <arg value="-d"/><arg value="${project.build.directory}/module"/>
                <arg value="${project.basedir}/src/main/module/module-info.java"/>
              </exec>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.directory}/module</classesDirectory>
          <archive><addMavenDescriptor>false</addMavenDescriptor></archive>
        </configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
