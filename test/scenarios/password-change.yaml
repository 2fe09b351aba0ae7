a password changes in three steps:
  about: all accept the new one, all use it, and after a restart of each container all refuse the former one
  rounds:
    - redis: { a: master 1000, b: replica a 1000 }
      sentinels: { a: a 7, b: a 7 }
      service: { selects: a, record: a epoch 7 }
      passwords: new old in-use=old unread
      when: the passwords are not stored yet
      plan: []
    - at: 1s
      passwords: new old in-use=old
      logins: { a/redis: old, b/redis: old, a/sentinel: old }
      plan: [accept new at a/redis, accept new at b/redis, accept new at a/sentinel, use old at a/sentinel]
      says: []
    - at: 2s
      logins: { a/redis: old new, b/redis: old new, a/sentinel: old new }
      plan: [settle on new, use new at a/redis, use new at b/redis, use new at a/sentinel]
      says: []
    - at: 3s
      passwords: new old
      logins: { a/redis: old new uses=new, b/redis: old new uses=new, a/sentinel: old new uses=new }
      plan: []
      says: [PasswordChanging]
      because: [rollout restart deployment]
    - { at: 4s, passwords: new old unread, plan: [], says: [PasswordChanging] }
    - at: 60s
      when: all containers have restarted
      passwords: new old
      logins: { a/redis: new old, b/redis: new, a/sentinel: new uses=new }
      plan: [refuse old at a/redis]
    - at: 61s
      logins: { a/redis: new }
      plan: ["settle on new, forget old"]
      says: [PasswordChanged]
    - { at: 62s, passwords: null, plan: [], says: [] }

the Secret gets its former password back:
  about: no container was started with the new one, so the rollback needs no restart
  rounds:
    - redis: { a: master 1000, b: replica a 1000 }
      sentinels: { a: a 7, b: a 7 }
      service: { selects: a, record: a epoch 7 }
      passwords: old new in-use=new
      logins: { a/redis: old new uses=new, a/sentinel: old new uses=new }
      plan: [settle on old, use old at a/sentinel, use old at a/redis]
    - at: 1s
      passwords: old new
      logins: { a/redis: old new, a/sentinel: old new uses=old }
      plan: [refuse new at a/redis, refuse new at a/sentinel]
    - at: 2s
      logins: { a/redis: old, a/sentinel: old uses=old }
      plan: ["settle on old, forget new"]
      says: [PasswordChanged]

the master dies while the servers learn the new password:
  about: the promotion comes first, and the step goes on beside it
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      passwords: new old in-use=old
      logins: { a/redis: old, b/redis: old, c/redis: old new }
      plan: [accept new at a/redis, accept new at b/redis]
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      logins: { a/redis: silent }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c", accept new at b/redis]

the master dies before all use the new password:
  about: that step makes the sentinels reconnect, so it waits until all answer and the group has a master
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      passwords: new old in-use=old
      logins: { a/redis: old new, b/redis: old new, b/sentinel: old new }
      plan: [settle on new, use new at a/redis, use new at b/redis, use new at b/sentinel]
    - at: 2ms
      when: the step has reached no server
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      passwords: new old
      logins: { a/redis: silent }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c"]
    - at: 1s
      redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      logins: { a/redis: new old }
      plan: [use new at b/sentinel, use new at b/redis]

the master dies while the former password is being revoked:
  about: a silent server may still need it, so it is accepted again until that server answers
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 990 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      passwords: new old
      logins: { a/redis: new old, b/redis: new old, c/redis: new old }
      plan: [refuse old at a/redis, refuse old at b/redis, refuse old at c/redis]
    - at: 2ms
      redis: { a: refused, b: replica a 1000 down=0s, c: replica a 990 down=0s }
      logins: { a/redis: silent, b/redis: new }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told a b c", accept old at b/redis]
    - at: 1s
      redis: { a: replica b 1000, b: master 1000, c: replica b 1000 }
      sentinels: { a: b 8, b: b 8, c: b 8 }
      service: { selects: b, record: b epoch 8 }
      logins: { a/redis: new, b/redis: new old }
      plan: [refuse old at b/redis, refuse old at c/redis]

a password that cannot be used is reported:
  about: the former one stays
  rounds:
    - redis: { a: master 1000 }
      sentinels: { a: a 7 }
      service: { selects: a, record: a epoch 7 }
      passwordProblem: it contains a line break
      plan: []
      says: [PasswordNotChanged]
