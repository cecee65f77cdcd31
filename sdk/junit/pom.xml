<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.stillpoint</groupId>
    <artifactId>stillpoint</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stillpoint-junit</artifactId>
  <name>Stillpoint JUnit extension</name>
  <description>Gives a JUnit 5 test a fresh in-memory server</description>

  <properties>
    <internal.module>false</internal.module>
  </properties>

  <dependencies>
    <!-- The aggregate, so that a project's own declaration of it replaces all of JUnit's jars at once. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
    </dependency>
    <!-- Makes Maven build the distribution first. -->
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-launcher</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- Embeds the parts of the distribution that an in-memory server needs. -->
          <execution>
            <id>server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete file="${project.build.outputDirectory}/io/stillpoint/junit/server.zip"/>
                <zip destfile="${project.build.outputDirectory}/io/stillpoint/junit/server.zip" compress="false" filesonly="true" modificationtime="${project.build.outputTimestamp}">
                  <fileset dir="${project.basedir}/../../runtime/launcher/target/stillpoint">
                    <include name="lib/*.jar"/>
                    <include name="bundles/1-framework/*"/>
                    <include name="bundles/2-storage/stillpoint-sqlite.jar"/>
                    <include name="bundles/3-engine/*"/>
                    <include name="bundles/4-entrances/stillpoint-http.jar"/>
                    <exclude name="bundles/*/*gogo*"/>
                  </fileset>
                </zip>
                <copy todir="${project.build.outputDirectory}/META-INF">
                  <file file="${project.basedir}/../../runtime/launcher/src/main/dist/THIRD-PARTY.md"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
