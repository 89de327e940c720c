<!-- The distribution minimal for Maven's users, with the files from which the Maven plugin builds their own. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>platform</id>
  <formats><format>zip</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <componentDescriptors><componentDescriptor>../files.xml</componentDescriptor></componentDescriptors>
  <fileSets>
    <fileSet>
      <directory>..</directory><outputDirectory>packaging</outputDirectory>
      <includes><include>base.bndrun</include><include>debian/**</include><include>rpm/**</include><include>package-scripts/**</include></includes>
    </fileSet>
  </fileSets>
</assembly>
