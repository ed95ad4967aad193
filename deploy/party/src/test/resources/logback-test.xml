<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Certificates of tests that are over are gone, which it would report. -->
  <logger name="org.morphogen.transport.ReloadingFiles" level="OFF" />
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
