# A ten-year CA signs the webhook's certificate, so renewing the certificate does not change the caBundle. Renewing a
# self-signed certificate would change the caBundle. Admissions would then fail for up to a minute, until the pods get
# the new certificate.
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
