a replaced silent master is given up at once, also without the Lease:
  about: the leading handler may have been on the same node
  show: [mark-pod]
  rounds:
    - redis: { a: timeout for=900ms, b: master 1000, c: replica b 1000 }
      pods: { a: label=master }
      sentinels: { a: timeout for=600ms, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      leading: false
      plan: [give up a]

a silent replica is given up when the master misses it too, until it answers:
  about: its kubelet is dead, so only the role label can take it out of the replicas' Service
  show: [mark-pod]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout for=1s }
      sentinels: { a: a 7, b: a 7, c: timeout for=1s }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2s
      when: only redis-ha does not reach c
      redis: { c: timeout for=3s linked=a }
      sentinels: { c: timeout for=3s }
      plan: []
    - at: 3s
      redis: { c: timeout for=4s linked=a lag=3 }
      plan: [give up c]
    - at: 4s
      pods: { c: given-up label=none }
      plan: []
    - at: 5s
      redis: { c: replica a 1000 }
      sentinels: { c: a 7 }
      plan: [take back c]
    - at: 6s
      pods: { c: label=none }
      plan: [mark c replica]

a busy server, a new pod and a pod that ends as planned are not given up:
  about: the node agent must leave their connections alone
  show: [mark-pod]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout for=5s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      sentinels: { c: timeout for=5s }
      pods: { c: pending }
      plan: []
    - at: 2s
      pods: { c: terminating }
      plan: []

a silent master without a successor is not given up:
  about: its clients have no other place to go, and it may come back
  show: [mark-pod]
  rounds:
    - redis: { a: timeout for=3s, b: replica a 1000, c: replica a 1000 }
      pods: { a: label=master }
      sentinels: { a: timeout for=3s, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

a pod that no longer counts is given up too:
  about: a cloud can delete the Node before the pod is marked
  show: [mark-pod]
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout for=20s }
      pods: { c: written-off }
      sentinels: { a: a 7 knows=b, b: a 7 knows=a, c: timeout for=20s }
      service: { selects: a, record: a epoch 7 }
      plan: ["forget at a: 10.0.0.3", give up c]
