<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.stillpoint</groupId>
    <artifactId>stillpoint</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stillpoint-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Stillpoint server</name>
  <description>The archives and the npm package of the server, with its SBOM and checksums</description>

  <properties>
    <internal.module>false</internal.module>
  </properties>

  <!-- Keeps the libraries that the bundles leave out from appearing in the SBOM. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.felix</groupId>
        <artifactId>org.apache.felix.framework</artifactId>
        <version>${felix.framework.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.mongodb</groupId>
        <artifactId>mongodb-driver-core</artifactId>
        <version>${mongodb.driver.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>bson-record-codec</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- What the archive contains. ReleaseIT compares the resulting SBOM with its jars. -->
  <dependencies>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-launcher</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-engine-bundle</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-console</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-listener</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-aws</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-sqlite</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-postgres</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-mongodb</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-cassandra</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-example-vendor</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.configadmin</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.gogo.runtime</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.log</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.scr</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.function</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.promise</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.ops4j.pax.url</groupId>
      <artifactId>pax-url-aether</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jcl-over-slf4j</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>
    <!-- The console's bundle has one script from each of these, and from each of their dependencies. -->
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId>
      <artifactId>commands</artifactId>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId>
      <artifactId>lang-json</artifactId>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId>
      <artifactId>lint</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>stillpoint-${project.version}</finalName>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <!-- The copy that adds the runtime must not have the same serial number. -->
              <includeBomSerialNumber>false</includeBomSerialNumber>
              <outputFormat>json</outputFormat>
              <outputName>${project.build.finalName}-cyclonedx</outputName>
              <skipNotDeployed>false</skipNotDeployed>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="base" location="${project.build.directory}/${project.build.finalName}"/>
                <copy file="${project.basedir}/../../runtime/launcher/target/${project.build.finalName}.tar.gz" tofile="${base}.tar.gz" overwrite="true"/>
                <exec executable="${project.basedir}/pack" outputproperty="packed.platform" logError="true" failonerror="true">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <arg value="${base}.tar.gz"/>
                  <arg value="${project.build.directory}"/>
                </exec>
                <!-- Preact is a copied script, so the dependency graph lacks it. -->
                <loadfile property="preact.component" srcFile="${project.basedir}/preact-component.json"/>
                <replaceregexp file="${base}-cyclonedx.json" match="^ {2}.components. : \[" replace="\0${preact.component}," flags="m" encoding="UTF-8"/>
                <!-- The files with a runtime get an SBOM of their own, which lists the runtime first. -->
                <property name="packed.sbom" value="${base}-${packed.platform}-cyclonedx.json"/>
                <loadfile property="runtime.component" srcFile="${project.basedir}/runtime-component.json">
                  <filterchain>
                    <expandproperties/>
                  </filterchain>
                </loadfile>
                <copy file="${base}-cyclonedx.json" tofile="${packed.sbom}" overwrite="true"/>
                <replaceregexp file="${packed.sbom}" match="^ {2}.components. : \[" replace="\0${runtime.component}," flags="m" encoding="UTF-8"/>
                <checksum algorithm="SHA-256" fileext=".sha256" format="MD5SUM" forceoverwrite="true">
                  <file file="${base}.tar.gz"/>
                  <file file="${base}-${packed.platform}.tar.gz"/>
                  <file file="${base}-${packed.platform}.tgz"/>
                  <file file="${base}-cyclonedx.json"/>
                  <file file="${packed.sbom}"/>
                </checksum>
                <attachartifact file="${packed.sbom}" classifier="${packed.platform}-cyclonedx" type="json"/>
                <attachartifact file="${base}.tar.gz" type="tar.gz"/>
                <attachartifact file="${base}-${packed.platform}.tar.gz" classifier="${packed.platform}" type="tar.gz"/>
                <attachartifact file="${base}-${packed.platform}.tgz" classifier="${packed.platform}" type="tgz"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
