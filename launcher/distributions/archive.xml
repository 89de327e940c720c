<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>archive</id>
  <formats><format>tar.gz</format></formats>
  <baseDirectory>carousel-${distribution.name}-${build.version}</baseDirectory>
  <componentDescriptors><componentDescriptor>../files.xml</componentDescriptor></componentDescriptors>
</assembly>
