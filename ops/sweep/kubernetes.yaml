# An indexed job: each pod runs one shard of a sweep or hunt, and saves it for `orrery merge parts`.
#
# Set the image, `args`, and the number of parts in both `completions` and PARTS. The claim must be ReadWriteMany, and
# holds the scenarios and the parts. Any image with `orrery` and `sh` will do, such as that of
# ops/docker/monitor.Dockerfile. Merge with the same image.
apiVersion: batch/v1
kind: Job
metadata:
  name: orrery
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimit: 8
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: orrery
          image: orrery-monitor
          imagePullPolicy: IfNotPresent
          workingDir: /work
          # For a hunt: [hunt, --for, 8h]
          args: [sweep, --seeds, 1..10000, my-cluster.yaml]
          command:
            - sh
            - -c
            # The exit codes 0 to 3 are verdicts: the pod has done its work, and `merge` reports them.
            - |
              number=`expr "$JOB_COMPLETION_INDEX" + 1`
              mkdir -p parts || exit 74
              orrery "$@" --quiet --jobs "$CPUS" --shard "$number/$PARTS" --part "parts/$number.orrery-part"
              code=$?
              [ $code -le 3 ] || exit $code
            - sh
          env:
            - name: PARTS
              value: "8"
            - name: CPUS
              valueFrom:
                resourceFieldRef: {resource: limits.cpu}
          resources:
            limits: {cpu: "2", memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: work, mountPath: /work}
            - {name: scratch, mountPath: /tmp}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: orrery}
        - name: scratch
          emptyDir: {}
