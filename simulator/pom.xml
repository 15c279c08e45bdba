<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.kingcobra</groupId>
        <artifactId>kingcobra</artifactId>
        <version>0.3.0</version>
    </parent>
    <artifactId>simulator</artifactId>
    <name>KingCobra :: simulator</name>
    <description>Groups in virtual time under drawn faults, for tests of the library and of applications.</description>

    <properties>
        <module.name>org.kingcobra.sim</module.name>
        <forkCount>${test.forks.shared}</forkCount>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bft-core</artifactId>
        </dependency>
        <!-- Users declare these test libraries themselves. -->
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter-api</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik-api</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-handler</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>jakarta.validation</groupId>
            <artifactId>jakarta.validation-api</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>rests-on-bft-core-alone</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <bannedDependencies>
                                    <searchTransitive>false</searchTransitive>
                                    <excludes>
                                        <exclude>*</exclude>
                                    </excludes>
                                    <includes>
                                        <include>org.kingcobra:bft-core</include>
                                        <include>org.apiguardian</include>
                                        <include>org.jspecify</include>
                                        <include>org.junit.jupiter</include>
                                        <include>org.junit.platform</include>
                                        <include>net.jqwik</include>
                                        <include>*:*:*:*:test</include>
                                    </includes>
                                    <message>The simulator depends on bft-core, JUnit and jqwik only. Put other code into bench.</message>
                                </bannedDependencies>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
