# The values for the key-value example, whose routes are on the port for clients.
image: rafty-vertx-example:0.2.0-SNAPSHOT
authSecret: rafty-secret
singleSecret: true
ports: {web: 0, clients: 8080}
# enough for about 19 MiB of keys and values
memory: 512Mi
