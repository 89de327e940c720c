<!-- cnf/maven compiles this extension without the processor that indexes the annotation @Named. -->
<component-set>
  <components>
    <component>
      <role>org.apache.maven.execution.ProjectExecutionListener</role>
      <role-hint>carousel</role-hint>
      <implementation>carousel.incremental.IncrementalBuild</implementation>
    </component>
    <component>
      <role>org.apache.maven.execution.MojoExecutionListener</role>
      <role-hint>carousel</role-hint>
      <implementation>carousel.incremental.RecordWriter</implementation>
    </component>
  </components>
</component-set>
