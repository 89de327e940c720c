<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version></parent>
  <!-- Parent of every bundle. Its bnd.bnd is read by bnd for each child. -->
  <artifactId>carousel.cnf</artifactId>
  <name>Carousel Bundle Parent</name>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- bnd copies shared packages into a bundle's classes, where they would hide newer ones from the next build. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>stale-copies</id><phase>initialize</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <macrodef name="drop-stale">
                <attribute name="of"/><attribute name="package"/>
                <sequential>
                  <condition property="stale.@{package}" value="@{package}/**" else="nothing">
                    <resourcecount when="greater" count="0">
                      <fileset dir="${project.build.outputDirectory}" includes="@{package}/**" erroronmissingdir="false">
                        <different targetdir="${maven.multiModuleProjectDirectory}/@{of}/target/classes"/>
                      </fileset>
                    </resourcecount>
                  </condition>
                  <delete includeemptydirs="true">
                    <fileset dir="${project.build.outputDirectory}" includes="${stale.@{package}}" erroronmissingdir="false"/>
                  </delete>
                </sequential>
              </macrodef>
              <drop-stale of="bundles/shared/common" package="carousel/text"/>
              <drop-stale of="bundles/shared/common" package="carousel/common"/>
              <drop-stale of="bundles/shared/replacement" package="carousel/replacement"/>
              <drop-stale of="bundles/shared/tls" package="carousel/tls"/>
              <drop-stale of="services/satellite/link" package="carousel/satellite/link"/>
              <drop-stale of="crypto-providers/packet" package="carousel/crypto/packet"/>
              <drop-stale of="compression-providers/message" package="carousel/compression/message"/>
              <drop-stale of="services/sam-client" package="carousel/sam/protocol"/>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId><artifactId>bnd-maven-plugin</artifactId>
        <executions><execution><id>bnd</id><goals><goal>bnd-process</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><addMavenDescriptor>false</addMavenDescriptor><manifest><addDefaultEntries>false</addDefaultEntries></manifest><manifestFile>${project.build.outputDirectory}/META-INF/MANIFEST.MF</manifestFile></archive></configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
