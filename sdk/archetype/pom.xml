<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.stillpoint</groupId>
    <artifactId>stillpoint</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stillpoint-backend-archetype</artifactId>
  <name>Stillpoint backend archetype</name>
  <description>Generates a project with a working storage backend and its tests</description>

  <properties>
    <internal.module>false</internal.module>
  </properties>

  <build>
    <plugins>
      <!-- Derives the archetype's files from the example backend, which every build compiles and tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>template</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="example" location="${project.basedir}/../../sdk/template"/>
                <property name="files" location="${project.build.outputDirectory}/archetype-resources"/>
                <delete dir="${files}"/>
                <copy todir="${files}" encoding="UTF-8">
                  <fileset dir="${example}" includes="bnd.bnd SETTINGS.md src/**/*.java"/>
                  <fileset dir="${example}/template" defaultexcludes="false"/>
                  <filtermapper>
                    <replacestring from="io/stillpoint/vendor/" to=""/>
                    <replacestring from="Memory" to="__className__"/>
                  </filtermapper>
                  <filterchain>
                    <tokenfilter>
                      <filetokenizer/>
                      <!-- Velocity leaves the text between #[[ and ]]# alone. -->
                      <replaceregex pattern="(?s)\A(.*)\z" replace="#[[\1]]#"/>
                      <replacestring from="io.stillpoint.vendor" to="]]#${package}#[["/>
                      <replacestring from="Memory" to="]]#${className}#[["/>
                      <replacestring from="&quot;memory" to="&quot;]]#${backend}#[["/>
                      <replacestring from="=memory" to="=]]#${backend}#[["/>
                      <replacestring from="@package@" to="]]#${package}#[["/>
                      <replacestring from="@backend@" to="]]#${backend}#[["/>
                      <!-- Without the !, Maven would insert the values of this project. -->
                      <replacestring from="@groupId@" to="]]#$!{groupId}#[["/>
                      <replacestring from="@artifactId@" to="]]#$!{artifactId}#[["/>
                      <replacestring from="@version@" to="]]#$!{version}#[["/>
                      <replacestring from="@stillpoint@" to="${project.version}"/>
                      <replacestring from="@bnd@" to="${bnd.version}"/>
                      <replacestring from="@jspecify@" to="${jspecify.version}"/>
                      <replacestring from="@slf4j@" to="${slf4j.version}"/>
                      <replacestring from="@felix.framework@" to="${felix.framework.version}"/>
                      <replacestring from="@osgi.component@" to="${osgi.component.version}"/>
                    </tokenfilter>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Keeps .gitignore. -->
          <addDefaultExcludes>false</addDefaultExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
