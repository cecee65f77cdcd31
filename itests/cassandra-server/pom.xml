<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.stillpoint</groupId>
    <artifactId>stillpoint</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stillpoint-cassandra-server</artifactId>
  <name>Stillpoint Cassandra test server</name>
  <description>The main class of the Cassandra nodes that tests run as processes, and a resource with their class path</description>

  <properties>
    <!-- This module's main class runs in Cassandra's JVM. -->
    <maven.compiler.release>17</maven.compiler.release>
    <!-- Cassandra runs with the library versions that it was released with, instead of Stillpoint's. -->
    <netty.version>4.1.130.Final</netty.version>
    <jackson.version>2.19.2</jackson.version>
    <logback.version>1.5.18</logback.version>
    <caffeine.version>3.1.8</caffeine.version>
    <snakeyaml.version>2.1</snakeyaml.version>
  </properties>

  <dependencies>
    <!-- This scope is not transitive, which keeps the server off the class paths of other modules. -->
    <dependency>
      <groupId>org.apache.cassandra</groupId>
      <artifactId>cassandra-all</artifactId>
      <version>${cassandra.server.version}</version>
      <scope>provided</scope>
      <exclusions>
        <!-- Only "nodetool sjk" needs these, and their poms are invalid. -->
        <exclusion>
          <groupId>org.perfkit.sjk.parsers</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.outputDirectory}/cassandra-server.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
