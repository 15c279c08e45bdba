<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.kingcobra</groupId>
        <artifactId>kingcobra</artifactId>
        <version>0.3.0</version>
        <relativePath>../../../pom.xml</relativePath>
    </parent>
    <artifactId>platforms</artifactId>
    <packaging>pom</packaging>
    <name>KingCobra :: platforms</name>
    <description>Small applications that embed the library beside common platforms: CONTRIBUTING.md.</description>

    <properties>
        <!-- The applications are always built with this version, the oldest that README promises. -->
        <oldest.maven.version>3.10.3</oldest.maven.version>
        <!-- Maven Central has no Gradle, so it must be installed -->
        <gradle.executable>gradle</gradle.executable>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>kingcobra-bom</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>simulator</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bench-harness</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>kingcobra-spring-boot-starter</artifactId>
        </dependency>
        <dependency>
            <!-- for docs/examples/spring-boot -->
            <groupId>org.kingcobra</groupId>
            <artifactId>mac-state</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>oldest-maven</id>
                        <phase>pre-integration-test</phase>
                        <goals>
                            <goal>unpack</goal>
                        </goals>
                        <configuration>
                            <artifactItems>
                                <artifactItem>
                                    <groupId>org.apache.maven</groupId>
                                    <artifactId>apache-maven</artifactId>
                                    <version>${oldest.maven.version}</version>
                                    <classifier>bin</classifier>
                                    <type>tar.gz</type>
                                </artifactItem>
                            </artifactItems>
                            <outputDirectory>${project.build.directory}</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-invoker-plugin</artifactId>
                <version>3.11.0</version>
                <configuration>
                    <mavenHome>${project.build.directory}/apache-maven-${oldest.maven.version}</mavenHome>
                    <localRepositoryPath>${project.build.directory}/repository</localRepositoryPath>
                    <projectsDirectory>src/it</projectsDirectory>
                    <cloneProjectsTo>${project.build.directory}/it</cloneProjectsTo>
                    <pomIncludes>
                        <pomInclude>*/pom.xml</pomInclude>
                    </pomIncludes>
                    <!-- The other applications use this one's guestbook. -->
                    <setupIncludes>
                        <setupInclude>newcomer/pom.xml</setupInclude>
                    </setupIncludes>
                    <settingsFile>src/it/settings.xml</settingsFile>
                    <mergeUserSettings>true</mergeUserSettings>
                    <goals>
                        <goal>verify</goal>
                    </goals>
                    <streamLogsOnFailures>true</streamLogsOnFailures>
                </configuration>
                <executions>
                    <execution>
                        <goals>
                            <goal>install</goal>
                            <goal>run</goal>
                        </goals>
                    </execution>
                    <execution>
                        <id>example-with-spring-boot</id>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <projectsDirectory>../../../docs/examples</projectsDirectory>
                            <cloneProjectsTo>${project.build.directory}/example-with-spring-boot</cloneProjectsTo>
                            <pomIncludes>
                                <pomInclude>spring-boot/pom.xml</pomInclude>
                            </pomIncludes>
                            <cloneClean>true</cloneClean>
                        </configuration>
                    </execution>
                    <execution>
                        <id>example-with-maven</id>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <projectsDirectory>../../../docs/examples</projectsDirectory>
                            <cloneProjectsTo>${project.build.directory}/example</cloneProjectsTo>
                            <pomIncludes>
                                <pomInclude>project/pom.xml</pomInclude>
                            </pomIncludes>
                            <cloneClean>true</cloneClean>
                            <goals>
                                <goal>verify</goal>
                                <goal>exec:java</goal>
                            </goals>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>generated-sources</id>
                        <phase>none</phase>
                    </execution>
                    <execution>
                        <id>example-with-gradle</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <property name="copy" value="${project.build.directory}/example-with-gradle"/>
                                <delete dir="${copy}"/>
                                <copy todir="${copy}">
                                    <fileset dir="../../../docs/examples/project" includes="*.kts,src/**"/>
                                </copy>
                                <exec executable="${gradle.executable}" dir="${copy}" failonerror="true">
                                    <arg value="-Dmaven.repo.local=${project.build.directory}/repository"/>
                                    <arg line="--no-daemon --warning-mode=fail test run benchmark"/>
                                </exec>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
