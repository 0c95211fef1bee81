rafty:
  port: 0
  # a busy machine must not fail a test
  request-timeout: 2m
server.address: localhost
spring.mvc.async.request-timeout: 2m
