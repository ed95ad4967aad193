<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.morphogen</groupId>
    <artifactId>morphogen</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>bench</artifactId>
  <name>Morphogen benchmarks</name>
  <description>Micro-benchmarks and load generators, each against a baseline of the same run.</description>

  <dependencies>
    <dependency>
      <groupId>org.morphogen</groupId>
      <artifactId>deploy</artifactId>
    </dependency>
    <dependency>
      <groupId>org.morphogen</groupId>
      <artifactId>deploy</artifactId>
      <version>${project.version}</version>
      <classifier>demo</classifier>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Workloads that the benchmarks share with deploy's tests, and that a release does not need. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../deploy/src/fixtures/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- Some benchmarks start parties. Their speed does not matter here. -->
            <MORPHOGEN_LAUNCHER>${project.basedir}/../morphogen</MORPHOGEN_LAUNCHER>
            <MORPHOGEN_JAVA_OPTS>-XX:TieredStopAtLevel=1</MORPHOGEN_JAVA_OPTS>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
