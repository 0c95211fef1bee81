# Without peers, this is a cluster of one server. For three servers, give each its own id and the same peers:
#   java -jar target/bookings.jar --server.port=8001 --rafty.node-id=a --rafty.port=9001 \
#     --rafty.peers=localhost:9001,localhost:9002,localhost:9003
# Between machines, also set rafty.host, and rafty.security.secret-path to a file with the same secret on all servers.
# A single server with such a host lists its own address in rafty.peers.

# tag::options[]
rafty:
  node-id: a
  port: 8081
  peers: []
  data-folder: data/${rafty.node-id}
  request-timeout: 5s
  snapshots:
    log-bytes: 64MB
# end::options[]

# tag::probes[]
management:
  endpoint.health:
    probes.enabled: true
    group:
      liveness.include: livenessState, raftLiveness
      readiness.include: readinessState, raftReadiness
  endpoints.web.exposure.include: health, metrics
# end::probes[]

# Requests in progress finish before the node stops.
server.shutdown: graceful
