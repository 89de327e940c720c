<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel.cnf</artifactId><version>0.9.0</version><relativePath>../../cnf</relativePath></parent>
  <artifactId>carousel.blocks</artifactId>
  <name>Carousel Blocks</name>
  <description>A replicated map, a counter, a lock and requests on process groups</description>
  <properties>
    <baseline2.skip>false</baseline2.skip>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <carousel.test.compilers>${carousel.optimising}</carousel.test.compilers>
  </properties>
  <dependencies>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.text</artifactId><version>${project.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>${project.groupId}</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!--
        bnd counts the records nested in the released, package-private StateMessage as API, although no application can name them.
        It cannot exempt a single type, so it compares this bundle with copies of the released jars that lack these records.
      -->
      <id>baseline</id>
      <repositories><repository><id>released-api</id><url>file://${project.basedir}/target/released</url><releases><checksumPolicy>ignore</checksumPolicy></releases></repository></repositories>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions><execution><id>released-api</id><phase>pre-integration-test</phase><goals><goal>run</goal></goals>
              <configuration>
                <target>
                  <macrodef name="copy-api">
                    <attribute name="release"/>
                    <sequential>
                      <zip destfile="${project.build.directory}/released/carousel/carousel.blocks/@{release}/carousel.blocks-@{release}-api.jar">
                        <zipfileset src="${maven.multiModuleProjectDirectory}/cnf/released/carousel/carousel.blocks/@{release}/carousel.blocks-@{release}.jar" excludes="carousel/blocks/StateMessage*"/>
                      </zip>
                    </sequential>
                  </macrodef>
                  <copy-api release="0.2.0"/>
                  <copy-api release="0.3.0"/>
                  <copy-api release="0.4.0"/>
                  <copy-api release="0.5.0"/>
                  <copy-api release="0.6.0"/>
                  <copy-api release="0.7.0"/>
                </target>
              </configuration>
            </execution></executions>
          </plugin>
          <plugin>
            <groupId>biz.aQute.bnd</groupId><artifactId>bnd-baseline-maven-plugin</artifactId>
            <configuration><base><classifier>api</classifier></base></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
