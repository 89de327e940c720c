<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>node</id>
  <formats><format>dir</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <componentDescriptors><componentDescriptor>../files.xml</componentDescriptor></componentDescriptors>
</assembly>
