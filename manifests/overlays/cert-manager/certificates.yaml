# A CA that is valid for ten years signs the webhook's certificate, so a renewal does not change the caBundle. With a
# self-signed certificate, the caBundle would change up to a minute before the pods get the new certificate, and
# admissions would fail meanwhile.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: redis-ha-self-signed
  namespace: redis-ha-system
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: redis-ha-webhook-ca
  namespace: redis-ha-system
spec:
  isCA: true
  commonName: redis-ha webhook CA
  secretName: redis-ha-webhook-ca
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    kind: Issuer
    name: redis-ha-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: redis-ha-webhook-ca
  namespace: redis-ha-system
spec:
  ca:
    secretName: redis-ha-webhook-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: redis-ha-webhook
  namespace: redis-ha-system
spec:
  secretName: redis-ha-webhook-cert
  duration: 2160h
  renewBefore: 720h
  dnsNames:
    - redis-ha-webhook.redis-ha-system.svc
    - redis-ha-webhook.redis-ha-system.svc.cluster.local
    - redis-ha-webhook.redis-ha-system
    - redis-ha-webhook
  usages: [server auth, digital signature]
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    kind: Issuer
    name: redis-ha-webhook-ca
