<!-- Only for the users of this jar. The pom of conclave-junit compiles the classes of both. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>test.conclave</groupId>
  <artifactId>conclave-embedded-kafka</artifactId>
  <version>4.1.0</version>
  <name>Conclave for Spring's embedded Kafka</name>
  <description>Runs the embedded broker of Spring for Apache Kafka on Conclave.</description>
  <dependencies>
    <dependency>
      <groupId>test.conclave</groupId>
      <artifactId>conclave-junit</artifactId>
      <version>4.1.0</version>
    </dependency>
  </dependencies>
</project>
