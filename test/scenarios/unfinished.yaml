a held replica is released:
  about: the old master of a hand-over was demoted, but the command that lifts its hold was lost
  rounds:
    - redis: { a: replica b 1000 lag=0, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      plan: [unpause a]

a held master that was not replaced is released:
  about: the hand-over stopped before the promotion, and a hold does not expire
  rounds:
    - redis: { a: master 1000 lag=0, b: replica a 1000, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7 electing, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
    - at: 1s
      when: the election has failed
      sentinels: { b: a 7 }
      plan: [unpause a]

a held master that was replaced stays held:
  rounds:
    - redis: { a: master 1000 lag=0, b: master 1000 replid=history-2 replid2=history-1, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 replid=history-2 }
      plan: [fence a below b]
