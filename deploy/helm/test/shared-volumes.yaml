# Two volumes with the same files, as the object store of a release and of its restored copy.
# Every machine must mount one directory at /mnt, which all users may write.
apiVersion: v1
kind: PersistentVolume
metadata: {name: shared-1}
spec: {storageClassName: shared, capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], hostPath: {path: /mnt}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: shared-2}
spec: {storageClassName: shared, capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], hostPath: {path: /mnt}}
