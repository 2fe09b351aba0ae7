kill -9 with a second proof:
  about: the handlers' connection closed, a new one is refused, and a replica lost its link
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1ms
      when: the connection closed, the next attempt is under way
      redis: { a: unknown }
      plan: []
      says: []
      state: masterless
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]
      says: [MasterDead]
      because: ["connections to it are refused, and replica b lost its link"]
      state: masterless
    - at: 12ms
      when: promoted and agreed
      redis: { b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 replid=history-2 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: []
      state: degraded

a refused connection alone is no proof:
  about: a firewall can refuse connections too
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused }
      plan: []
      state: masterless
    - at: 2s
      plan: []
      says: [WaitingForSentinel]
      because: [redis-ha waits until Sentinel declares it down]

a timeout is never proof, whatever the replicas report:
  about: SIGSTOP, partition, dead node
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 4s
      redis: { a: timeout, b: replica a 1000 down=2s, c: replica a 990 down=2s }
      sentinels: { a: timeout }
      plan: []
      state: masterless
    - at: 5s
      when: the kubelet reports that the container ended, so the silence comes from an unused address
      pods: { a: container-ended }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]
      because: ["the kubelet reports that its container ended, and replica b lost its link"]

the kubelet's report is a second proof:
  about: the connection is refused and the container has ended, even if no replica has noticed
  rounds:
    - redis: { a: refused, b: replica a 1000, c: replica a 990 }
      pods: { a: container-ended }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]
      because: [the kubelet reports]

the master's process restarted and waits:
  about: the boot script never starts it as a master; its data may be older than that of the replicas
  rounds:
    - redis: { a: replica none 0 keys=0, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others a c told a b c"]
      because: [its process restarted]

a client has sent REPLICAOF to the master:
  about: that is no restart, and its author wants to import data
  rounds:
    - redis: { a: replica z 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - { at: 2s, plan: [], because: [REPLICAOF has made it a replica of, redis-ha.io/from], withholds: [does not answer] }
    - when: it has no link to that server
      redis: { a: replica z 1000 down=0s, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      plan: ["promote a b c for failover after a: votes 2 epoch 8 others b c told a b c"]
      because: [REPLICAOF has made it a replica of, redis-ha.io/from]
      withholds: [restarted]

a pod in the phase Failed is not dead for that reason alone:
  about: Kubernetes sets this phase for all pods of a lost node, where the processes may still run
  rounds:
    - redis: { a: unknown, b: replica a 1000, c: replica a 1000 }
      pods: { a: ended }
      sentinels: { b: a 7, c: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

a deleted pod is alive while its replicas have a link to it:
  about: it was deleted by force on a lost node, and the handlers have no connection; its process still takes writes
  rounds:
    - redis: { b: replica a 1000, c: replica a 1000 }
      sentinels: { b: a 7, c: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []

a deleted pod without links to its replicas is dead:
  about: the usual end of a forced deletion
  rounds:
    - redis: { b: replica a 1000 down=1s, c: replica a 1000 down=1s }
      sentinels: { b: a 7, c: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c d"]
      because: [its pod is gone]

a replica whose link was down for long is not chosen:
  about: its data is old
  rounds:
    - redis: { a: master 5000, b: replica a 4000, c: replica a 1000 down=60s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused, b: replica a 4000 down=0s, c: replica a 1000 down=60s }
      plan: ["promote b for failover after a: votes 2 epoch 8 others c told a b c"]

the group waits for a replica that became silent together with the master:
  about: it may have the last writes; TCP sends lost packets again within a second
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s, c: timeout followed=a for=300ms }
      plan: []
      says: [WaitingForReplica]
      because: [which may have newer writes than the other replicas]
      state: masterless
    - at: 400ms
      when: it answers, and has more data
      redis: { c: replica a 1010 down=0s }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]

the wait for a silent replica has a time limit:
  about: else one silent replica could block the failover for ever
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s, c: unknown followed=a for=5ms }
      plan: []
      says: [WaitingForReplica]
    - at: 1100ms
      redis: { c: timeout followed=a for=1s }
      plan: ["promote b for failover after a: votes 2 epoch 8 others none told a b c"]

the freshest replica is waited for again if it becomes silent during its promotion:
  about: packets were lost, and the second try promoted a replica with less data (found by simulation, seed 3441432)
  rounds:
    - redis: { a: refused, b: replica a 990 down=0s, c: replica a 1000 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]
    - at: 1200ms
      when: the answer to REPLICAOF NO ONE is late
      redis: { c: timeout followed=a for=200ms }
      plan: []
      says: [WaitingForReplica]
    - at: 2s
      redis: { c: timeout followed=a for=1s }
      plan: ["promote b for failover after a: votes 2 epoch 8 others none told a b c"]

a slow replica with more data cannot delay the failover for ever:
  about: it answers each command late, so its silence begins again in each round
  rounds:
    - redis: { a: refused, b: replica a 990 down=0s, c: timeout followed=a for=5ms }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2900ms
      plan: []
    - at: 3s
      plan: ["promote b for failover after a: votes 2 epoch 8 others none told a b c"]

the wait for a silent replica begins when a majority of the sentinels answers:
  about: redis-ha itself was cut off, so the replica could not answer before
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10ms
      redis: { a: timeout, b: timeout followed=a for=10ms, c: timeout followed=a for=10ms }
      sentinels: { a: timeout, b: timeout, c: timeout }
      plan: []
    - at: 8s
      when: the network is back, and the master is dead
      redis: { a: refused, b: unknown followed=a for=8s, c: replica a 990 down=8s }
      sentinels: { b: a 7, c: a 7 }
      plan: []
      says: [WaitingForReplica]
    - at: 8100ms
      redis: { b: replica a 1000 down=8s }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]

the group does not wait for a replica that was silent before, or has ended:
  about: its data is older, or lost
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: timeout followed=a for=3s, d: refused followed=a for=5ms }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s }
      plan: ["promote b for failover after a: votes 2 epoch 8 others none told a b c"]

the highest offset wins:
  about: the data decides, not the name
  rounds:
    - redis: { a: refused, b: replica a 990 down=0s, c: replica a 1000 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]

a former master that never reached the new one has the newest data:
  about: the new master died directly after a hand-over, and another replica was cut off during it
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 500 down=3s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      redis: { a: replica b 1000 down=always, b: refused, c: replica a 500 down=4s }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: ["promote a c for failover after b: votes 2 epoch 9 others c told a b c"]

among equals a pod that stays is chosen:
  about: a terminating pod, or a pod on a cordoned node, would soon have to hand over
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 1000 down=0s, d: replica a 1000 down=0s }
      pods: { b: terminating, c: node-going }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote d c b for failover after a: votes 2 epoch 8 others b c told a b c"]

a terminating candidate with more data is chosen first:
  about: a second change of master costs less than lost data; the new master then hands over without loss
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 900 down=0s }
      pods: { b: terminating }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]

priority 0 is never chosen:
  about: as in Redis Sentinel
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 900 down=0s }
      pods: { b: priority=0 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c for failover after a: votes 2 epoch 8 others b told a b c"]

replica-priority 0 in the user's configuration counts, unless the annotation sets a priority:
  about: Sentinel does not promote such a replica either
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s priority=0, c: replica a 900 down=0s priority=0 }
      pods: { c: priority=50 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c for failover after a: votes 2 epoch 8 others b told a b c"]

a replica that is receiving a full copy still has its former data:
  about: until it loads the copy, the offsets show which replica is fresher
  rounds:
    - redis: { a: refused, b: replica a 800 down=5s syncing, c: replica a 900 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]

a replica with a failed copy has no data:
  about: it deleted its data to load the copy, and its offset is gone (INFO says 1)
  rounds:
    - redis: { a: refused, b: replica a 1 down=0s keys=0, c: replica a 900 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote c for failover after a: votes 2 epoch 8 others b told a b c"]

replicas that try to reconnect to a restarted master are not copying:
  about: with a password, a waiting server answers PSYNC with MASTERDOWN; the replica then tries SYNC, which INFO reports as a sync in progress
  rounds:
    - leading: false
      redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10ms
      when: the master is killed while the leading handler is dead
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 1000 down=0s }
      plan: []
      state: masterless
    - at: 2300ms
      when: this handler gets the Lease; the master's container is back, empty
      leading: true
      redis: { a: replica none 0 keys=0, b: replica a 1000 down=2s syncing, c: replica a 1000 down=2s syncing }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others a c told a b c"]
      says: [MasterDead]
      because: [its process restarted]
      state: masterless

the freshest replica stays a candidate while it tries to reconnect:
  about: the offset of a replica that is no candidate is not read again
  rounds:
    - redis: { a: master 1200, b: replica a 1200, c: replica a 900 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2s
      redis: { a: replica none 0 keys=0, b: replica a 1200 down=1s syncing, c: replica a 900 down=1s }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others a c told a b c"]

a sentinel has a failover in progress:
  about: the handlers wait for its result
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: a 7, b: a 7 electing, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForSentinel]
      state: masterless

a split vote is not waited for:
  about: nobody wins that election, and it ends only with its timeout
  rounds:
    - redis: { a: timeout, b: replica a 1000 down=2s, c: replica a 990 down=2s }
      sentinels: { a: timeout, b: a 7 s_down awaits-votes, c: a 7 s_down awaits-votes }
      service: { selects: a, record: a epoch 7 }
      epochHeard: 8
      plan: ["promote b c for failover after a: votes 2 epoch 9 others c told b c"]
      because: [2 sentinels report it as down]

the winner of an election is waited for, although its rival still awaits votes:
  about: a second promotion could choose another replica
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: a 7, b: a 7 electing, c: a 7 awaits-votes }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForSentinel]

with promotion=sentinel a split vote is waited for:
  about: a sentinel refuses SENTINEL FAILOVER during its election
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: timeout, b: replica a 1000 down=2s, c: replica a 990 down=2s }
      sentinels: { a: timeout, b: a 7 s_down awaits-votes, c: a 7 s_down awaits-votes }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForSentinel]

Sentinel's candidate is announced at once:
  about: the leading sentinel would tell the others a second later, or never if it died
  rounds:
    - redis: { a: timeout, b: replica a 1000 down=6s, c: master 1000 replid=history-2 replid2=history-1 }
      sentinels: { a: timeout, b: a 7, c: a 7 electing }
      service: { selects: a, record: a epoch 7 }
      hint: c
      epochHeard: 8
      plan: ["promote c for failover after a: votes 0 epoch 8 others b told b c"]
      because: [Sentinel elected c]

the second handler routes to Sentinel's candidate at once, too:
  about: moving the Service does not need the Lease
  rounds:
    - leading: false
      redis: { a: timeout, b: replica a 1000 down=6s, c: master 1000 replid=history-2 replid2=history-1 }
      sentinels: { a: timeout, b: a 7, c: a 7 electing }
      service: { selects: a, record: a epoch 7 }
      hint: c
      epochHeard: 8
      plan: ["route c epoch 8 FailoverBySentinel, cut a"]
      because: ["in epoch 8, and the master Service leads to it"]

an interrupted promotion is completed:
  about: a handler died between REPLICAOF NO ONE and the sentinels' agreement
  rounds:
    - redis: { a: refused, b: master 1000 replid=history-2 replid2=history-1, c: replica a 990 down=1s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b for failover after a: votes 2 epoch 8 others c told a b c"]

an old master that returns is no interrupted promotion:
  about: a was cut off with an older history while b took writes for an hour; then b's process died, and c has newer data than a
  rounds:
    - redis: { a: timeout, b: master 5000 replid=history-2 replid2=history-1, c: replica b 5000 replid=history-2 }
      sentinels: { a: timeout, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: []
    - at: 1s
      redis: { a: master 1500 replid=history-1, b: refused, c: replica b 5000 replid=history-2 down=0s }
      sentinels: { a: a 7, b: b 8, c: b 8 }
      plan: ["promote c for failover after b: votes 2 epoch 9 others none told a b c"]

a new leader that was cut off with the old master believes the record:
  about: it has never seen b as the master, and a has none of b's writes
  rounds:
    - leading: false
      redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 60s
      leading: true
      redis: { b: refused, c: replica b 5000 replid=history-2 replid2=history-1 down=0s }
      sentinels: { b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: ["promote c for failover after b: votes 2 epoch 9 others none told a b c"]

of two former masters the later one wins, even with fewer keys:
  about: c replaced a, and handed over to b, which restarted before any server had its replication ID
  rounds:
    - redis:
        a: master 1000 keys=90
        b: replica none 0 keys=0 replid=x
        c: replica b 5000 keys=10 replid=history-2 replid2=history-1 down=always
      sentinels: { a: b 9, b: b 9, c: b 9 }
      service: { selects: b, record: b epoch 9 replid=history-3 }
      plan: ["promote c for recovery after none: votes 0 epoch 10 others a b told a b c"]

with promotion=sentinel the handlers ask Sentinel for the failover:
  about: the annotation leaves the promotion of a replica to Sentinel
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: refused, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [ask sentinel b for a failover]
      says: [MasterDead]

a handler that does not lead does not promote:
  about: only the holder of the Lease promotes
  rounds:
    - leading: false
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: masterless

dead sentinels count as voters:
  about: Sentinel itself counts them, so fewer votes would not be a majority
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: "a 7 dead-peers=10.0.0.20,10.0.0.21", b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 3 epoch 8 others c told a b c"]

if all replicas are old, the group waits for fresher data and then takes the best:
  about: no deadlock between failover and recovery if the handlers start late, and the user has limited the wait
  rounds:
    - at: 0
      settings: { hasOwnRecoveryWait: true }
      redis: { a: refused, b: replica a 1000 down=300s, c: replica a 990 down=300s }
      pods: { a: volume=data-a container-ended, b: volume=data-b, c: volume=data-c }
      sentinels: { a: refused, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForLastMaster]
      because: [data-a]
      state: waiting
    - at: 121s
      redis: { b: replica a 1000 down=421s, c: replica a 990 down=421s }
      plan: ["promote b for recovery after none: votes 2 epoch 8 others c told b c"]

the report of a majority of the sentinels is enough, without their election:
  about: SIGSTOP of the master; a majority of the sentinels had no answer for down-after, so the handlers ask for votes at once
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 5s
      when: one sentinel reports it as down
      redis: { a: timeout }
      sentinels: { b: a 7 s_down }
      plan: []
      state: masterless
    - at: 5200ms
      when: two of three sentinels report it as down
      sentinels: { b: a 7 s_down, c: a 7 s_down }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]
      says: [MasterDead]
      because: ["2 sentinels report it as down"]

Sentinel's own detection is enough to promote by votes:
  about: a majority of the sentinels had no answer for down-after; their own election would only take longer
  rounds:
    - redis: { a: timeout, b: replica a 1000 down=6s, c: replica a 990 down=6s }
      sentinels: { a: timeout, b: a 7 s_down, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 50ms
      sentinels: { c: a 7 s_down }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]
    - at: 100ms
      when: the master answers the handlers after all, so the sentinels' network may be at fault
      redis: { a: master 1200 }
      plan: []

an interrupted promotion is a second proof:
  about: the replicas were told to follow the promoted one, so none of them can report a lost link to the old master
  rounds:
    - redis: { a: refused, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 replid=history-2 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b for failover after a: votes 2 epoch 8 others c told a b c"]
      because: ["connections to it are refused, and b was promoted already"]

an interrupted promotion while the old master is only silent:
  about: silence is no proof, also after a promotion
  rounds:
    - redis: { a: timeout, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 replid=history-2 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      state: masterless

the named master is a replica of the promoted one:
  about: the handler died during a hand-over; it had demoted the old master, and had told no sentinel yet
  rounds:
    - redis:
        {
          a: replica b 1000 replid=history-2,
          b: master 1000 replid=history-2 replid2=history-1,
          c: replica b 1000 replid=history-2,
        }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b for failover after a: votes 2 epoch 8 others a c told a b c"]
      because: [it follows b]

after two failed promotions the handlers ask a sentinel:
  about: two tries by votes, then two by SENTINEL FAILOVER, each time at another sentinel; the others vote for that sentinel first
  memory: { tried: 2 }
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: refused, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: [ask sentinel b for a failover after votes of c]
      because: [the promotion by redis-ha failed]

after all tries the handlers wait for Sentinel's own failover:
  about: each try of the handlers delays the sentinels' own election
  memory: { tried: 4, tryAgainIn: 20s }
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: refused, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [WaitingForSentinel]
      because: ["no promotion has succeeded yet"]
    - at: 20s
      when: Sentinel's failover failed as well
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]

one server is already the master, but no sentinel accepts the hello:
  about: SENTINEL FAILOVER could choose another replica; so all sentinels get MONITOR at once
  memory: { tried: 2 }
  rounds:
    - redis: { a: refused, b: master 1000 replid=history-2 replid2=history-1, c: replica b 990 replid=history-2 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b for failover after a: votes 2 epoch 8 others c told a b c by MONITOR"]

one sentinel cannot get MONITOR:
  about: that sentinel would make the others monitor the old master again, so the handlers keep using the hello
  memory: { tried: 2 }
  rounds:
    - redis: { a: refused, b: master 1000 replid=history-2 replid2=history-1, c: replica b 990 replid=history-2 }
      sentinels: { a: timeout, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b for failover after a: votes 2 epoch 8 others c told b c"]

a confirmed master resets the number of tries:
  about: the next failover starts with a promotion by the handlers
  memory: { tried: 3 }
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2s
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]

with promotion=sentinel the Service moves to Sentinel's candidate, and the other sentinels get no hello:
  about: the leading sentinel tells the others itself, a second later
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: timeout, b: replica a 1000 down=6s, c: master 1000 replid=history-2 replid2=history-1 }
      sentinels: { a: timeout, b: a 7, c: a 7 electing }
      service: { selects: a, record: a epoch 7 }
      hint: c
      epochHeard: 8
      plan: ["route c epoch 8 FailoverBySentinel, cut a"]
    - at: 30ms
      when: the Service has moved; there is no second patch
      service: { selects: c, record: c epoch 8 replid=history-2 }
      plan: []

with promotion=sentinel a restarted master that waits does not delay the move to Sentinel's candidate:
  about: the server at the old address is a replica that takes no writes
  rounds:
    - settings: { promotion: sentinel }
      redis: { a: replica none 0 keys=0, b: replica a 1000 down=6s, c: master 1000 replid=history-2 replid2=history-1 }
      sentinels: { a: a 7, b: a 7, c: a 7 electing }
      service: { selects: a, record: a epoch 7 }
      hint: c
      epochHeard: 8
      plan: ["route c epoch 8 FailoverBySentinel, cut a"]

the handlers do not ask for votes if a majority is impossible:
  about: one of two sentinels was replaced while the master was down; each try would raise the epoch and delay the other's election (found by simulation, seed 1002)
  rounds:
    - redis: { b: replica a 1000 down=1s, d: replica none 0 keys=0 }
      sentinels: { b: a 7, d: idle }
      service: { selects: a, record: a epoch 7 }
      plan: ["monitor at d: a quorum 2"]
      says: [WaitingForSentinel]
      because: ["the votes of 2 sentinels, and only 1 can vote"]
    - at: 1s
      when: the new sentinel monitors the same master as the other one
      sentinels: { d: a 0 }
      plan: ["promote b for failover after a: votes 2 epoch 8 others d told b d"]

a master dies while all sentinels are in TILT:
  about: a machine that was stalled for 2 s puts all of them into TILT at once; they judge nothing for 30 s, but they vote, and the handlers have the proof
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7 tilt, b: a 7 tilt, c: a 7 tilt }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      when: a is killed
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]
      says: [MasterDead, QuorumLost]

late votes are requested again while all sentinels are in TILT:
  about: a sentinel in TILT starts no failover, so the handlers never ask for one, whatever the number of failed tries
  memory: { tried: 3 }
  rounds:
    - redis: { a: refused, b: replica a 1000 down=1s, c: replica a 990 down=1s }
      sentinels: { a: a 7 tilt, b: a 7 tilt, c: a 7 tilt }
      service: { selects: a, record: a epoch 7 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]

a master is silent while all sentinels are in TILT:
  about: neither their report nor a timeout of the handlers counts as proof
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7 tilt, b: a 7 tilt, c: a 7 tilt }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 10s
      redis: { a: timeout, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7 tilt s_down, b: a 7 tilt s_down, c: a 7 tilt s_down }
      plan: []

the handlers do not promote if a sentinel in TILT names another master:
  about: it may have seen an election that the handlers have missed
  rounds:
    - redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      sentinels: { a: refused, b: a 7, c: c 9 tilt }
      service: { selects: a, record: a epoch 7 }
      plan: []

another server already has the dead master's address:
  about: an answer from that address says nothing about the master
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2s
      redis: { a: master 50 of-pod=uid-of-somebody-else, b: replica a 1000 down=2s, c: replica a 990 down=2s }
      pods: { a: ended }
      sentinels: { a: refused }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]
      because: ["its pod has ended, and replica b lost its link"]
    - at: 3s
      when: the same without a boot report
      redis: { a: replica none 0 no-report }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]

with an unknown history no empty server is chosen before one with data:
  about: the handlers restarted, and the record of an older version has no replication ID; the offset of the empty server may belong to another history
  rounds:
    - redis: { a: refused, b: replica a 2000 down=0s keys=0, c: replica a 900 down=0s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid= }
      plan: ["promote c for failover after a: votes 2 epoch 8 others b told a b c"]
    - at: 1s
      when: no server has data
      redis: { c: replica a 900 down=0s keys=0 }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]

the former master is promoted if a slow replica got only the ID of the dead master:
  about: the new master died directly after a hand-over
  rounds:
    - redis: { a: replica b 1000 down=always, b: refused, c: replica b 900 down=0s replid=history-2 replid2=history-1 second=901 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: ["promote a c for failover after b: votes 2 epoch 9 others c told a b c"]

the former master is not promoted if a replica has writes of the dead master:
  about: the higher offset of the former master belongs to other writes
  rounds:
    - redis: { a: replica b 1000 down=always, b: refused, c: replica b 900 down=0s replid=history-2 replid2=history-1 second=801 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: ["promote c for failover after b: votes 2 epoch 9 others a told a b c"]

a failover waits for the former master, whose connection was just closed:
  about: the new master died directly after a hand-over, and the other replica was behind (found by simulation, seed 3125550)
  rounds:
    - redis: { a: unknown was-master for=5s, b: refused, c: replica b 900 down=0s }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: []
      says: [WaitingForReplica]
    - at: 5ms
      redis: { a: replica b 1000 down=always }
      plan: ["promote a c for failover after b: votes 2 epoch 9 others c told a b c"]

a failover waits for a demoted master that misses an answer:
  about: it has never connected to its successor, but it has more data than the other replica
  rounds:
    - redis: { a: timeout followed=b down=always for=200ms, b: refused, c: replica b 900 down=0s }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: []
      says: [WaitingForReplica]

a failover waits for a replica with more data whose connection is opened again:
  about: the time in the state unknown can be the whole age of the connection
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 2ms
      redis: { a: timeout }
      plan: []
    - at: 1500ms
      redis: { a: refused, b: unknown followed=a for=60s, c: replica a 990 down=1s }
      plan: []
      says: [WaitingForReplica]
