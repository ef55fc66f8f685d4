# A block needs three of the four validators, and a file has two replicas.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: vivim
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: vivim }
