# Limits who reaches the replicas. It needs a network plugin that enforces policies.
# Probes come from the pod's own node, which no policy keeps out.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kingcobra
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: kingcobra}
  policyTypes: [Ingress]
  ingress:
    # Replicas, and the pods of this namespace that you label as clients. Add an ipBlock for parties outside the cluster.
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: kingcobra}
        - podSelector:
            matchLabels: {kingcobra-client: "true"}
      ports:
        - {port: links, protocol: TCP}
    # The monitor port has no login.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports:
        - {port: monitor, protocol: TCP}
