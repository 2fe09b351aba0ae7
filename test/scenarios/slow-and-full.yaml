a nightly batch of one minute:
  about: the status names the command while it runs. That ends long before the five minutes of the alert
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      slow: command=KEYS cores=0.8
      plan: []
      says: []
    - { at: 10s, plan: [], says: [] }
    - at: 20s
      plan: []
      says: [MasterSlow]
      because: ["clients wait 80% of the time, for up to 400 ms. The command KEYS of client 10.0.1.7 (report) takes 400 ms"]
      state: ok
    - { at: 30s, when: the text stays, slow: command=KEYS ms=900, plan: [], says: [MasterSlow], because: [takes 400 ms] }
    - { at: 40s, when: another cause must wait, slow: command=SORT, plan: [], says: [MasterSlow], because: [KEYS] }
    - { at: 50s, plan: [], says: [MasterSlow], because: [SORT] }
    - { at: 60s, plan: [], says: [MasterSlow] }
    - { at: 75s, slow: null, plan: [], says: [] }

short spells do not add up:
  about: a job of ten seconds runs twice a minute
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      slow: command=KEYS
      plan: []
    - { at: 10s, plan: [], says: [] }
    - { at: 30s, plan: [], says: [] }
    - { at: 40s, plan: [], says: [] }

a full cache under steady writes:
  about: it may evict every key, so no write fails
  rounds:
    - redis: { a: master 1000 keys=900 policy=allkeys-lru used=100 evicted=10, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []
    - at: 10m
      redis: { a: master 1000 keys=900 policy=allkeys-lru used=100 evicted=90000 }
      plan: []
      says: []
    - at: 20m
      when: each key has an expiry
      redis: { a: master 1000 keys=900 expires=900 policy=volatile-lru used=100 evicted=180000 }
      plan: []
      says: []

a queue pushes out the sessions:
  about: one key without an expiry can fill the memory, and no advice may let Redis evict it
  rounds:
    - redis: { a: master 1000 keys=5001 expires=5000 policy=volatile-lru used=80, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []
    - at: 10s
      redis: { a: master 1000 keys=5001 expires=5000 policy=volatile-lru used=92 }
      plan: []
      says: [MaxmemoryReached]
      because: [At the limit it evicts keys that have an expiry]
      withholds: [allkeys]
    - at: 20s
      redis: { a: master 1000 keys=2501 expires=2500 policy=volatile-lru used=100 evicted=2500 }
      plan: []
      says: [MaxmemoryReached]
      because: [It has evicted 2500 keys]
      withholds: [allkeys]
    - at: 30s
      redis: { a: master 1000 keys=2001 expires=2000 policy=volatile-lru used=100 evicted=3000 }
      plan: []
      because: [It has evicted 2500 keys]
