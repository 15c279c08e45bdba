<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.kingcobra</groupId>
        <artifactId>kingcobra</artifactId>
        <version>0.3.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>simulator-protocol</artifactId>
    <name>KingCobra :: simulator-protocol</name>
    <description>The simulator's workloads for ordering and governance, and the attacks on the protocol.</description>

    <properties>
        <module.name>org.kingcobra.sim.protocol</module.name>
        <!-- this module is not published -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <gpg.skip>true</gpg.skip>
        <forkCount>${test.forks.shared}</forkCount>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bft-core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>simulator</artifactId>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <!-- which changes of the ordering protocol the tests notice: CONTRIBUTING.md -->
            <id>mutation</id>
            <properties>
                <mutation.package>org.kingcobra.bft.internal.order</mutation.package>
                <mutation.tests>org.kingcobra.bft.internal.order.*,org.kingcobra.bft.internal.storage.transfer.*,org.kingcobra.bft.internal.node.replica.*,org.kingcobra.sim.protocol.*</mutation.tests>
                <mutation.threads>2</mutation.threads>
                <test.tags.excluded>nightly,release</test.tags.excluded>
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
                                <additionalClasspathElement>${maven.multiModuleProjectDirectory}/bft-core/protocol/target/test-classes</additionalClasspathElement>
                                <additionalClasspathElement>${maven.multiModuleProjectDirectory}/bft-core/storage/target/test-classes</additionalClasspathElement>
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
