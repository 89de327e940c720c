<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Parent of every distribution: node.bndrun is resolved, target/node and the archive are assembled. -->
  <artifactId>carousel.distributions</artifactId>
  <packaging>pom</packaging>
  <properties>
    <fail.on.changes>true</fail.on.changes>
    <!-- the type of the unit: notify where the bundle carousel.native is, which tells systemd when the node is ready -->
    <service.type>exec</service.type>
    <!-- The files of a distribution that cnf/incremental checks, in addition to its POM and its bndrun file. -->
    <carousel.build.inputs>
      launcher/distributions/common launcher/distributions/debian launcher/distributions/rpm
      launcher/distributions/package-scripts launcher/distributions/archive.xml launcher/distributions/assembly.xml
      launcher/distributions/files.xml launcher/distributions/jar.xml launcher/distributions/platform.xml
      docs CHANGELOG.md LICENSE cnf/build-version
    </carousel.build.inputs>
    <carousel.build.outputs>
      latest origins node/bin node/bundles node/defaults node/doc node/lib node/samples node/systemd node/templates
      node/LICENSE node/README node/deploy/README node/etc/README
    </carousel.build.outputs>
  </properties>
  <dependencies>
    <dependency><groupId>carousel</groupId><artifactId>carousel.repository</artifactId><version>${project.version}</version><type>pom</type></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.launcher</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.sample.savings</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.demo</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>biz.aQute.bnd</groupId><artifactId>bnd-resolver-maven-plugin</artifactId>
          <configuration><bndruns><bndrun>node.bndrun</bndrun></bndruns><failOnChanges>${fail.on.changes}</failOnChanges></configuration>
          <executions><execution><id>resolve</id><phase>prepare-package</phase><goals><goal>resolve</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>biz.aQute.bnd</groupId><artifactId>bnd-export-maven-plugin</artifactId>
          <configuration><bndruns><bndrun>node.bndrun</bndrun></bndruns><bundlesOnly>true</bundlesOnly></configuration>
          <executions><execution><id>export</id><phase>prepare-package</phase><goals><goal>export</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId>
          <executions>
            <execution><id>node</id><phase>package</phase><goals><goal>single</goal></goals>
              <configuration>
                <appendAssemblyId>false</appendAssemblyId><attach>false</attach><finalName>node</finalName>
                <descriptors><descriptor>../assembly.xml</descriptor></descriptors>
              </configuration>
            </execution>
            <execution><id>archive</id><phase>package</phase><goals><goal>single</goal></goals>
              <configuration>
                <appendAssemblyId>false</appendAssemblyId><attach>false</attach>
                <finalName>carousel-${distribution.name}-${build.version}</finalName>
                <tarLongFileMode>posix</tarLongFileMode>
                <descriptors><descriptor>../archive.xml</descriptor></descriptors>
              </configuration>
            </execution>
            <execution><id>jar</id><phase>package</phase><goals><goal>single</goal></goals>
              <configuration>
                <appendAssemblyId>false</appendAssemblyId><attach>false</attach>
                <finalName>carousel-${distribution.name}-${build.version}</finalName>
                <descriptors><descriptor>../jar.xml</descriptor></descriptors>
                <archive>
                  <addMavenDescriptor>false</addMavenDescriptor>
                  <manifest><mainClass>carousel.launcher.jar.JarProgram</mainClass></manifest>
                  <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
                </archive>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- Deletes the jars of the previous build. Unlike overwriting, deleting does not harm a node that runs from this directory. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId>
        <executions><execution><id>leftovers</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
          <configuration>
            <excludeDefaultDirectories>true</excludeDefaultDirectories>
            <filesets>
              <fileset><directory>${project.build.directory}</directory><includes><include>carousel-*</include></includes></fileset>
              <fileset><directory>${project.build.directory}/export</directory></fileset>
              <fileset><directory>${project.build.directory}/lib</directory></fileset>
              <fileset><directory>${project.build.directory}/node/bundles</directory></fileset>
              <fileset><directory>${project.build.directory}/node/lib</directory></fileset>
              <fileset><directory>${project.build.directory}/node/doc</directory></fileset>
              <fileset><directory>${project.build.directory}/node/templates</directory></fileset>
            </filesets>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- Where each jar comes from, for the SBOM. -->
          <execution><id>origins</id><phase>package</phase><goals><goal>list</goal></goals>
            <configuration><outputFile>${project.build.directory}/origins</outputFile><sort>true</sort></configuration>
          </execution>
          <!-- The jars of the class path, outside the framework. -->
          <execution><id>lib</id><phase>prepare-package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeArtifactIds>carousel.launcher,org.apache.felix.framework,slf4j-api,carousel.logging,picocli,jline</includeArtifactIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Sets build.version, the version with the commit, for the names of the archives and for lib/VERSION. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>properties-maven-plugin</artifactId>
        <executions><execution><id>version</id><phase>generate-resources</phase><goals><goal>read-project-properties</goal></goals>
          <configuration><files><file>${project.build.directory}/version.properties</file></files></configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <!-- Lists the jars of the distribution, because an upgrade may be unpacked over an older version's jars. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>version</id><phase>initialize</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <exec executable="${maven.multiModuleProjectDirectory}/cnf/build-version" outputproperty="printed" logError="true" failonerror="true"/>
              <echo file="${project.build.directory}/version.properties" message="build.version=${printed}"/>
            </target>
          </configuration>
        </execution><execution><id>lists</id><phase>package</phase><goals><goal>run</goal></goals>
          <configuration>
            <target>
              <echo file="${project.build.directory}/lib/VERSION" message="${build.version}${line.separator}"/>
              <!-- Links with fixed names, for tests. -->
              <mkdir dir="${project.build.directory}/latest"/>
              <symlink link="${project.build.directory}/latest/node.tar.gz" resource="../carousel-${distribution.name}-${build.version}.tar.gz" overwrite="true"/>
              <symlink link="${project.build.directory}/latest/node.jar" resource="../carousel-${distribution.name}-${build.version}.jar" overwrite="true"/>
              <mkdir dir="${project.build.directory}/export/node"/> <!-- of this parent, which has none -->
              <pathconvert property="bundles" pathsep="${line.separator}">
                <sort><fileset dir="${project.build.directory}/export/node" includes="*.jar"/></sort><flattenmapper/>
              </pathconvert>
              <echo file="${project.build.directory}/export/node/LIST" message="${bundles}${line.separator}"/>
              <pathconvert property="library" pathsep="${line.separator}">
                <sort><fileset dir="${project.build.directory}/lib" includes="*.jar"/></sort><flattenmapper/>
              </pathconvert>
              <echo file="${project.build.directory}/lib/LIST" message="${library}${line.separator}"/>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
