<?xml version="1.0" encoding="UTF-8"?>
<!-- Checks the formatting of all modules. No module depends on this one, so the check runs while core compiles and
     delays nothing. This file is in the root directory because Spotless reads only files below its pom. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.whorl</groupId>
    <artifactId>whorl-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>pom.xml</relativePath>
  </parent>

  <artifactId>whorl-format</artifactId>
  <packaging>pom</packaging>

  <name>Whorl Format Check</name>
  <description>Checks the formatting of the sources; never published</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- Only the files that differ from this commit are checked. NONE means all files. -->
    <whorl.format.since>NONE</whorl.format.since>
  </properties>

  <build>
    <directory>${project.basedir}/target/format</directory>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <!-- "mvn spotless:apply" formats each file in its own module. -->
          <applySkip>true</applySkip>
          <ratchetFrom>${whorl.format.since}</ratchetFrom>
          <java>
            <includes>
              <include>*/src/main/java/**/*.java</include>
              <include>*/src/test/java/**/*.java</include>
              <include>*/*/src/main/java/**/*.java</include>
              <include>*/*/src/test/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>src/test/support/java/**/*.java</include>
            </includes>
            <excludes>
              <!-- Has another parent, and its own check. -->
              <exclude>examples/spring-boot/**</exclude>
              <!-- A module only in the profile "benchmark", so a plain "mvn spotless:apply" does not format it. -->
              <exclude>benchmarks/peers/**</exclude>
            </excludes>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Formatting all sources takes a minute of CPU time. So in a Git clone, only -Prelease checks the files that
         have not changed since the last commit. -->
    <profile>
      <id>uncommitted</id>
      <activation>
        <file>
          <exists>${basedir}/.git/HEAD</exists>
        </file>
      </activation>
      <properties>
        <whorl.format.since>HEAD</whorl.format.since>
      </properties>
    </profile>
    <profile>
      <id>release</id>
      <properties>
        <whorl.format.since>NONE</whorl.format.since>
      </properties>
    </profile>
  </profiles>
</project>
