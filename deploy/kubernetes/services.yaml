# Gives each pod its stable name, such as vivim-1.vivim-nodes.
apiVersion: v1
kind: Service
metadata:
  name: vivim-nodes
spec:
  clusterIP: None
  # A node becomes ready only after it has found the others.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: vivim }
  ports:
    - { name: cluster, port: 4053, targetPort: cluster }
---
# Leads clients to the ready nodes, without TLS.
apiVersion: v1
kind: Service
metadata:
  name: vivim
spec:
  # Another node may be a block behind the one that a client has just used.
  sessionAffinity: ClientIP
  selector: { app.kubernetes.io/name: vivim }
  ports:
    - { name: http, port: 8080, targetPort: http, appProtocol: http }
    - { name: grpc, port: 8081, targetPort: grpc, appProtocol: kubernetes.io/h2c }
