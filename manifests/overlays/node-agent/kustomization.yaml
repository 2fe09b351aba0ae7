# The default installation with the node agent (docs/install.md#the-node-agent): kubectl apply -k manifests/overlays/node-agent
# To combine it with another overlay, copy this folder and replace ../default.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
components:
  - ../../components/node-agent
