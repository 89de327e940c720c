<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>carousel</groupId><artifactId>carousel</artifactId><version>0.9.0</version><relativePath>../..</relativePath></parent>
  <!-- Tests of assembled distributions: inside a framework (pax-exam) and as processes. -->
  <artifactId>carousel.itests</artifactId>
  <properties>
    <!-- tests only: there is no jar to install -->
    <maven.install.skip>true</maven.install.skip>
    <!-- how long the mixed ring is kept under load; 600 for a soak -->
    <carousel.soak.seconds>10</carousel.soak.seconds>
    <!-- "full": every kind of mixed ring instead of a choice -->
    <carousel.matrix>chosen</carousel.matrix>
    <!-- the seed for random swaps of bundles under load -->
    <carousel.swap.seed>1</carousel.swap.seed>
    <distributions>${project.basedir}/../../launcher/distributions</distributions>
    <!-- failsafe itself knows skipITs alone -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- classes at once: they wait most of the time -->
    <carousel.forks>3</carousel.forks>
    <!-- tags of the tests that a normal run takes, and of those among them that run alone -->
    <!-- The tag of a Pax Exam test is the class name of its JUnit 4 category. -->
    <carousel.tests>essential | carousel.itests.fixture.Essential</carousel.tests>
    <carousel.tests.alone>essential &amp; alone</carousel.tests.alone>
    <carousel.tests.excluded>soak</carousel.tests.excluded>
  </properties>
  <dependencies>
    <!-- only for the build order: the tests run what was assembled -->
    <dependency><groupId>carousel</groupId><artifactId>carousel.distribution.minimal</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.distribution.standard</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.distribution.full</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.distribution.satellite</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.distributor</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.load</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.transport.tcp</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.map</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.java</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.boot</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel.sample</groupId><artifactId>carousel.sample.orders</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.karaf</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.embedded</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.api</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.blocks</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.loop</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.knet</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.doubles</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.itest.satellites</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.udp</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.transport.sctp</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.native</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>${netty.platform}</classifier><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-container-native</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-junit4</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-link-assembly</artifactId><scope>test</scope></dependency>
    <dependency><groupId>jakarta.inject</groupId><artifactId>jakarta.inject-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <!-- for its axe.min.js -->
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.vintage</groupId><artifactId>junit-vintage-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>carousel</groupId><artifactId>carousel.logging</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Nodes start by the hundred: with what this makes, each needs a third less processor time. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution><id>archive-classes</id><phase>pre-integration-test</phase><goals><goal>run</goal></goals>
            <configuration>
              <target>
                <!-- The temporary nodes all use the same ports. java-alone separates them, or makes them take turns. -->
                <parallel threadCount="2">
                  <exec executable="${project.basedir}/../bin/java-alone"><env key="TEST_JAVA" value="${project.basedir}/../../cnf/archive-classes"/><arg value="${distributions}/full/target/node"/><env key="JAVA_HOME" value="${java.home}"/></exec>
                  <exec executable="${project.basedir}/../bin/java-alone"><env key="TEST_JAVA" value="${project.basedir}/../../cnf/archive-classes"/><arg value="${distributions}/standard/target/node"/><env key="JAVA_HOME" value="${java.home}"/></exec>
                  <exec executable="${project.basedir}/../bin/java-alone"><env key="TEST_JAVA" value="${project.basedir}/../../cnf/archive-classes"/><arg value="${distributions}/satellite/target/node"/><env key="JAVA_HOME" value="${java.home}"/></exec>
                  <exec executable="${project.basedir}/../bin/java-alone"><env key="TEST_JAVA" value="${project.basedir}/../../cnf/archive-classes"/><arg value="${distributions}/minimal/target/node"/><env key="JAVA_HOME" value="${java.home}"/></exec>
                </parallel>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution><id>at-once</id><goals><goal>integration-test</goal></goals>
            <configuration><forkCount>${carousel.forks}</forkCount><groups>${carousel.tests}</groups><excludedGroups>alone,${carousel.tests.excluded}</excludedGroups></configuration>
          </execution>
          <execution><id>alone</id><goals><goal>integration-test</goal></goals>
            <configuration>
              <groups>${carousel.tests.alone}</groups><excludedGroups>${carousel.tests.excluded}</excludedGroups><reportsDirectory>${project.build.directory}/failsafe-alone-reports</reportsDirectory>
              <!-- Hundreds of satellites run TLS in the test's JVM. Only the optimising compiler uses the CPU's AES and SHA instructions. -->
              <argLine>@{argLine} -XX:TieredStopAtLevel=4 ${carousel.optimising}</argLine>
            </configuration>
          </execution>
          <!-- "./carousel test" stops before the phase verify, which builds the jars of sources and Javadoc. -->
          <execution><id>verify</id><phase>post-integration-test</phase><goals><goal>verify</goal></goals></execution>
        </executions>
        <configuration>
          <!-- a JVM for every test class: frameworks must not meet -->
          <reuseForks>false</reuseForks>
          <jvm>${project.basedir}/../bin/java-alone</jvm>
          <!-- nodes do without the second compiler, too, which their lives are too short for -->
          <environmentVariables><TEST_JAVA>${java.home}/bin/java</TEST_JAVA><CAROUSEL_OPTS>-XX:TieredStopAtLevel=1</CAROUSEL_OPTS></environmentVariables>
          <!-- the last ones are not the longest -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <minimal.archive>${distributions}/minimal/target/latest/node.tar.gz</minimal.archive>
            <minimal.jar>${distributions}/minimal/target/latest/node.jar</minimal.jar>
            <full.archive>${distributions}/full/target/latest/node.tar.gz</full.archive>
            <minimal.dir>${distributions}/minimal/target/node</minimal.dir>
            <carousel.program>${project.basedir}/../../carousel</carousel.program>
            <api.jar>${project.basedir}/../../bundles/api/target/carousel.api-${project.version}.jar</api.jar>
            <standard.dir>${distributions}/standard/target/node</standard.dir>
            <full.dir>${distributions}/full/target/node</full.dir>
            <satellite.dir>${distributions}/satellite/target/node</satellite.dir>
            <packaging.dir>${distributions}/debian</packaging.dir>
            <distributor.dir>${project.basedir}/../../launcher/distributor/target</distributor.dir>
            <load.jar>${project.basedir}/../load/target/carousel.itest.load-${project.version}.jar</load.jar>
            <tcp.jar>${project.basedir}/../../samples/transport-tcp/target/carousel.sample.transport.tcp-${project.version}.jar</tcp.jar>
            <notify.jar>${project.basedir}/../../services/notify/target/carousel.service.notify-${project.version}.jar</notify.jar>
            <map.jar>${project.basedir}/../../samples/map/target/carousel.sample.map-${project.version}.jar</map.jar>
            <samples.jar>${project.basedir}/../../samples/java/target/samples.jar</samples.jar>
            <boot.jar>${project.basedir}/../../samples/spring-boot/target/greeter.jar</boot.jar>
            <karaf.dir>${project.basedir}/../../launcher/karaf/target</karaf.dir>
            <karaf.features>mvn:carousel/carousel.karaf/${project.version}/xml/features</karaf.features>
            <docs.dir>${project.basedir}/../../docs</docs.dir>
            <screenshots.dir>${project.build.directory}/screenshots</screenshots.dir>
            <native.dir>${project.basedir}/../native</native.dir>
            <carousel.soak.seconds>${carousel.soak.seconds}</carousel.soak.seconds>
            <carousel.matrix>${carousel.matrix}</carousel.matrix>
            <carousel.swap.seed>${carousel.swap.seed}</carousel.swap.seed>
            <pax.exam.logging>none</pax.exam.logging>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Plain "./carousel test" leaves the slow essential tests to CI. -->
      <id>quick</id>
      <activation><property><name>carousel.quick</name><value>true</value></property></activation>
      <properties><carousel.tests.excluded>soak,long</carousel.tests.excluded></properties>
    </profile>
    <profile>
      <!-- Every test except the long ones. A test that is named activates this profile and the next. -->
      <id>all</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><carousel.tests/><carousel.tests.alone>alone</carousel.tests.alone></properties>
    </profile>
    <profile>
      <!-- Adds the long tests. No test has the tag "nothing". -->
      <id>soak</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><carousel.tests.excluded>nothing</carousel.tests.excluded></properties>
    </profile>
  </profiles>
</project>
