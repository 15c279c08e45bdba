<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.kingcobra</groupId>
        <artifactId>kingcobra</artifactId>
        <version>0.1.0</version>
    </parent>
    <artifactId>simulator</artifactId>
    <name>KingCobra :: simulator</name>
    <description>Groups in virtual time under drawn faults, for tests of the library and of applications.</description>

    <properties>
        <module.name>org.kingcobra.sim</module.name>
        <!-- The modules that build in parallel with this one finish much earlier. -->
        <forkCount>2</forkCount>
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
        <!-- the tests on real groups sign as the command line does -->
        <dependency>
            <groupId>software.amazon.cryptools</groupId>
            <artifactId>AmazonCorrettoCryptoProvider</artifactId>
            <classifier>linux-x86_64</classifier>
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

    <profiles>
        <profile>
            <!-- which changes of the ordering protocol the tests notice: CONTRIBUTING.md -->
            <id>mutation</id>
            <properties>
                <mutation.package>org.kingcobra.bft.internal.order</mutation.package>
                <mutation.tests>org.kingcobra.bft.internal.order.*,org.kingcobra.bft.internal.transfer.*,org.kingcobra.bft.internal.replica.*,org.kingcobra.sim.scenario.*</mutation.tests>
                <mutation.threads>2</mutation.threads>
                <test.tags.excluded>nightly</test.tags.excluded>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.pitest</groupId>
                        <artifactId>pitest-maven</artifactId>
                        <version>${pitest.version}</version>
                        <dependencies>
                            <dependency>
                                <groupId>org.pitest</groupId>
                                <artifactId>pitest-junit5-plugin</artifactId>
                                <version>${pitest.junit5.version}</version>
                            </dependency>
                        </dependencies>
                        <configuration>
                            <crossModule>true</crossModule>
                            <targetClasses>
                                <param>${mutation.package}.*</param>
                            </targetClasses>
                            <targetTests>${mutation.tests}</targetTests>
                            <excludedTestClasses>
                                <!-- This test reads the specification, and runs no mutated code. -->
                                <param>org.kingcobra.bft.internal.order.SpecificationTest</param>
                            </excludedTestClasses>
                            <additionalClasspathElements>
                                <additionalClasspathElement>${maven.multiModuleProjectDirectory}/bft-core/target/test-classes</additionalClasspathElement>
                            </additionalClasspathElements>
                            <threads>${mutation.threads}</threads>
                            <timestampedReports>false</timestampedReports>
                            <outputFormats>
                                <param>HTML</param>
                                <param>CSV</param>
                            </outputFormats>
                        </configuration>
                        <executions>
                            <execution>
                                <phase>verify</phase>
                                <goals>
                                    <goal>mutationCoverage</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
