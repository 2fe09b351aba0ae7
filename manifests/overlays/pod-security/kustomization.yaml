# Groups can run only in namespaces that enforce the Pod Security standard baseline or restricted (docs/security.md):
# kubectl apply -k manifests/overlays/pod-security
# To also choose the namespaces, copy this folder and replace ../default by ../chosen-namespaces.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
components:
  - ../../components/pod-security
