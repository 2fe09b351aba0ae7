# The kubelet can always reach the pods of its node, so the probes need no rule.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: redis-ha
  labels:
    app.kubernetes.io/name: redis-ha
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: redis-ha
  policyTypes: [Ingress]
  ingress:
    # Admission reviews, and the requests of `redis-ha status` and `redis-ha dashboard`.
    - from:
        # Replace the value of cidr, for example by 10.0.0.10/32. Kubernetes refuses the policy until then.
        # kubectl get endpointslices -n default -l kubernetes.io/service-name=kubernetes shows the addresses.
        - ipBlock:
            cidr: ADDRESS-OF-THE-API-SERVER
        # Some hosted control planes connect through an agent in kube-system.
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - port: 8443
        - port: 8080
    # Prometheus.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8080
