a master that has resigned is not taken for dead, and gets its role back:
  about: no side of the partition had a majority, so nobody has replaced it, and it has the last writes
  rounds:
    - redis: { a: master 1000 standing=good, b: replica a 990 standing=good, c: replica a 990 standing=good }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: []
    - at: 6s
      when: each pod is cut off from the other two, and redis-ha reaches all
      redis:
        a: replica none 1000 standing=resigned
        b: replica a 990 standing=cut-off
        c: replica a 990 standing=cut-off
      sentinels: { b: a 7 s_down unanswered=6s, c: a 7 s_down unanswered=6s }
      plan: []
      says: [MasterSteppedDown]
    - at: 7s
      when: b reaches a again, while c still runs an election
      sentinels: { b: a 7, c: a 7 s_down unanswered=7s electing }
      plan: []
    - at: 8s
      sentinels: { c: a 7 s_down unanswered=8s }
      plan: [resume a]

a master that has resigned during a hold gets its role back:
  about: the hold blocks the PINGs of the sentinels, and ends only for a confirmed master
  rounds:
    - redis: { a: replica none 1000 standing=resigned lag=0, b: replica a 1000, c: timeout }
      sentinels: { a: a 7 s_down unanswered=6s, b: timeout, c: timeout }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: []
    - { at: 1s, sentinels: { b: a 7 s_down unanswered=6s }, plan: [resume a] }

a master that has resigned needs no recovery:
  about: with `recovery manual` a recovery would need a person, although the fault has healed
  rounds:
    - redis: { a: replica none 1000 standing=resigned, b: replica none 0, c: timeout }
      sentinels: { a: a 7, b: a 7 s_down unanswered=6s, c: timeout }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: []
      says: [MasterSteppedDown]
    - at: 10m
      plan: []
      state: masterless

a master that has resigned is replaced if the other pods reach each other:
  about: it is ahead, but would be cut off again as the master
  rounds:
    - redis: { a: master 1000 standing=good, b: replica a 990 standing=good, c: replica a 980 standing=good }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: []
    - at: 2s
      redis: { a: replica none 1000 standing=resigned }
      sentinels: { b: a 7 s_down unanswered=2s, c: a 7 s_down unanswered=2s }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others a c told a b c"]

servers that were cut off are not promoted after a master that redis-ha has not seen:
  about: Sentinel has elected c. The offset of b is higher than that of d, but belongs to the history of a
  rounds:
    - redis:
        a: replica none 1500 standing=resigned
        b: replica a 1500 standing=cut-off
        c: timeout for=6s
        d: replica c 1200 replid=history-2 replid2=history-1 second=1001 standing=good
        e: replica c 1100 replid=history-2 replid2=history-1 second=1001 standing=good
      sentinels: { a: c 8 s_down, b: c 8 s_down, c: c 8 s_down, d: c 8 s_down, e: c 8 s_down }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: ["promote d e for failover after c: votes 3 epoch 9 others a b e told a b c d e"]

a replica that was cut off is promoted if redis-ha knows that it has the lost master's history:
  rounds:
    - redis: { a: refused, b: replica a 990 down=0s standing=good, c: replica a 1000 down=0s standing=cut-off }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: ["promote c b for failover after a: votes 2 epoch 8 others b told a b c"]

replicas in a full copy do not replace a silent master:
  rounds:
    - redis:
        a: master 9000 standing=good
        b: replica a 1000 syncing down=2s standing=copying
        c: replica a 1000 syncing down=2s standing=copying
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 replid=history-1 }
      plan: []
    - at: 2s
      redis: { a: timeout was-master for=2s }
      sentinels: { a: timeout, b: a 7 s_down, c: a 7 s_down }
      plan: []
      says: [WaitingForLastMaster]
    - at: 3s
      when: b turns out to have caught up, and its guard has not reported that yet
      redis: { b: replica a 9000 standing=copying }
      plan: ["promote b for failover after a: votes 2 epoch 8 others c told b c"]
