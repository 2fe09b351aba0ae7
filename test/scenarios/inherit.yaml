the handler of a hand-over died after the Service had moved:
  about: the old master is a replica of the new one, but is still paused, and its clients are still connected
  memory: { leadsNew: true }
  rounds:
    - redis: { a: replica b 1000, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 since=-3s replid=history-2, history: [a epoch 7 since=-600s] }
      plan: [unpause a, unpause b, unpause c, cut a]
    - at: 1s
      when: the commands are not repeated
      plan: []

a change of master long ago needs no action:
  about: a restart of the handlers must not disconnect clients
  memory: { leadsNew: true }
  rounds:
    - redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 since=-600s, history: [a epoch 7 since=-1200s] }
      plan: [unpause a, unpause b, unpause c]

the former master still has the role master:
  about: it is fenced, and stays paused until it is a replica
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: a 7, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 since=-3s replid=history-2, history: [a epoch 7 since=-600s] }
      plan: [unpause b, unpause c, fence a below b]

a sentinel has a failover in progress while the leader of the handlers changes:
  about: the former leader asked Sentinel for a failover and paused the old master; the pause protects the data until the promotion
  memory: { leadsNew: true }
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7 electing, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: the failover failed
      sentinels: { b: a 7 }
      plan: [unpause a, unpause b, unpause c]

the sentinels have not answered the new leader yet:
  about: the record still names the former master, which must stay paused until it is a replica of the new one (found by simulation, seed 900148)
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000, b: unknown, c: unknown }
      sentinels: { a: unknown, b: unknown, c: unknown }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10ms
      redis: { b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      plan: ["route b epoch 8 MasterRouted, cut a", unpause b, unpause c, fence a below b]

the master's pod is being deleted:
  about: its preStop hook, or the former leader, may be promoting another server, and writes after that promotion would be lost (found by simulation, seed 1233099)
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["handover a to b c: votes 2 epoch 8 others c told a b c"]
    - at: 1s
      when: another pod is the master
      redis: { a: replica b 1000, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 since=-1s replid=history-2, history: [a epoch 7 since=-600s] }
      plan: [unpause a, unpause b, unpause c, cut a]

the former leader may have given the data back to a plain Redis that does not answer:
  about: the plain Redis may be the master already, so new writes to the old master would be lost (found by simulation, seed 1172463)
  memory: { leadsNew: true }
  rounds:
    - redis: { a: master 1000 }
      pods: { a: terminating }
      sentinels: { a: a 7 }
      service: { selects: a, record: a epoch 7 }
      outside: { f: timeout }
      plan: []

a new leader waits for a server whose connection is opened again:
  about: the policy runs only once, so the former master stayed paused and kept its clients
  memory: { leadsNew: true }
  rounds:
    - redis: { a: unknown was-master, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 since=-3s replid=history-2, history: [a epoch 7 since=-600s] }
      plan: []
    - at: 10ms
      redis: { a: replica b 1000 }
      plan: [unpause a, unpause b, unpause c, cut a]
