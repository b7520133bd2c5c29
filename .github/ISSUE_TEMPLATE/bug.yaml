name: Bug report
description: capfn does something wrong, or fails to do something.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not paste kubeconfigs, tokens or Secrets. Report a vulnerability privately, as SECURITY.md describes.
  - type: textarea
    id: behaviour
    attributes:
      label: What happened, and what did you expect?
      description: Include the commands or manifests that reproduce it.
    validations:
      required: true
  - type: textarea
    id: check
    attributes:
      label: Output of capfn check
      description: Run `capfn check <cluster> -n <namespace>`, or `capfn check` if there is no cluster yet.
      render: text
    validations:
      required: true
  - type: textarea
    id: status
    attributes:
      label: Output of capfn status, and the hub's log
      description: Run `capfn status -n <namespace>` and `kubectl -n capfn-system logs deployment/capfn-hub`.
      render: text
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of capfn (`capfn --version`), Cluster API, Kubernetes, and Harvester, LXD or Incus.
    validations:
      required: true
  - type: dropdown
    id: runner
    attributes:
      label: Runner
      options: [in-process, keda, knative]
