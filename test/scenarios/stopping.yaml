the kubelet stops the master's container:
  about: a resize, a failed probe and a node's shutdown delete no pod, so only the preStop hook can say it
  rounds:
    - redis: { a: master 1000 stopping, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]
      because: [the kubelet is stopping the Redis container of a]
      state: handover

a replica that is being stopped too does not take over:
  rounds:
    - redis: { a: master 1000 stopping, b: replica a 1000 stopping, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to c: votes 2 epoch 8 others b told a b c"]

a stop without a deletion waits only briefly for kube-proxy:
  about: a node's shutdown can give less time than the pod's grace period
  rounds:
    - redis: { a: master 1000 stopping, b: replica a 1000, c: replica a 990 }
      pods: { a: grace=30s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      proxiesFreeInMs: 900
      plan: []
    - at: 1500ms
      proxiesFreeInMs: 900
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]

the hold of the preStop hook stays although no pod is deleted:
  about: the hook is about to save or to ask for a failover, so a write would be lost
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 stopping lag=0, b: replica a 1000 stopping, c: replica a 1000 stopping }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 61s
      when: the master has outlived its grace period
      redis: { a: master 1000 stopping called-off lag=0, b: replica a 1000, c: replica a 1000 }
      plan: [unpause a]
    - at: 62s
      redis: { a: master 1000 stopping called-off }
      plan: [configure a cluster-announce-bus-port=0]

a deleted master is told of new pods that have no address yet:
  about: its hook finds pods only in DNS, and would end with the only copy of the data
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 stopping min=0, d: unknown }
      pods: { a: terminating, d: no-ip no-node pending }
      sentinels: { a: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [configure a cluster-announce-port=1]
    - at: 1s
      when: DNS may not list the pod yet
      redis: { a: master 1000 stopping min=0 awaits-pod }
      pods: { d: pending }
      plan: []
    - at: 2s
      when: the workload is deleted too
      pods: { d: terminating pending }
      plan: [configure a cluster-announce-port=0]

a deleted master does not wait for a pod that needs its volume, or if no pod comes:
  show: [configure-redis]
  rounds:
    - redis: { a: master 1000 stopping min=0, d: unknown }
      pods: { a: terminating volume=data, d: no-ip no-node pending volume=data }
      sentinels: { a: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      pods: { d: terminating no-ip no-node pending }
      plan: []
