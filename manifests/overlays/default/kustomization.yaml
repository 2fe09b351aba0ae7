# The default installation: kubectl apply -k manifests/overlays/default
# registry.invalid is a placeholder. Either load the images into your nodes under this name, or copy this file
# and write your own image names into `images` and into the patch (docs/install.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
images:
  - name: redis-ha
    newName: registry.invalid/redis-ha
    newTag: 0.9.0
patches:
  # The image that is injected into users' pods. It is set in an environment variable, which `images` does not change.
  - target:
      kind: Deployment
      name: redis-ha
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: redis-ha
      spec:
        template:
          spec:
            containers:
              - name: redis-ha
                env:
                  - name: REDIS_HA_BOOT_IMAGE
                    value: registry.invalid/redis-ha-boot:0.9.0
