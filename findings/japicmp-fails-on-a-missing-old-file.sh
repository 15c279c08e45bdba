#!/usr/bin/env bash
# japicmp-maven-plugin 0.27.0: ignoreMissingOldVersion skips the comparison if the old version is named as a dependency that does not exist.
# If the old version is named as a file that does not exist, the build fails in spite of that option.
# Why it matters: a module that is new since the last release has no old jar. Leave such a module out of the comparison yourself.
source "$(dirname "$0")/common.bash"
libraries org.apiguardian:apiguardian-api:1.1.2

# compare OLD_VERSION: prints the result of the build
compare() {
    cat >"$folder/pom.xml" <<XML
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>2</version>
  <build><plugins><plugin>
    <groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId><version>0.27.0</version>
    <configuration>
      <oldVersion>$1</oldVersion>
      <newVersion><file><path>$libraries</path></file></newVersion>
      <parameter><ignoreMissingOldVersion>true</ignoreMissingOldVersion></parameter>
    </configuration>
  </plugin></plugins></build>
</project>
XML
    { mvn -B -f "$folder/pom.xml" org.apache.maven.plugins:maven-jar-plugin:3.4.2:jar japicmp:cmp || true; } | grep -oE 'BUILD (SUCCESS|FAILURE)'
}

unreleased='<groupId>org.apiguardian</groupId><artifactId>apiguardian-api</artifactId><version>0.0.1</version>'
expect 'an existing file: BUILD SUCCESS
a missing dependency: BUILD SUCCESS
a missing file: BUILD FAILURE' "an existing file: $(compare "<file><path>$libraries</path></file>")
a missing dependency: $(compare "<dependency>$unreleased</dependency>")
a missing file: $(compare "<file><path>$folder/old.jar</path></file>")"
