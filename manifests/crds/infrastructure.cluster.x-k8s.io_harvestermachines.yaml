# Generated from the schemas in api/ by "npm run generate". Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: harvestermachines.infrastructure.cluster.x-k8s.io
  labels:
    cluster.x-k8s.io/provider: infrastructure-harvester
    clusterctl.cluster.x-k8s.io: ""
    cluster.x-k8s.io/v1beta1: v1alpha1_v1beta1
    cluster.x-k8s.io/v1beta2: v1alpha1_v1beta1
spec:
  group: infrastructure.cluster.x-k8s.io
  names:
    kind: HarvesterMachine
    listKind: HarvesterMachineList
    plural: harvestermachines
    singular: harvestermachine
    categories:
      - cluster-api
  scope: Namespaced
  conversion:
    strategy: None
  versions:
    - name: v1alpha1
      served: true
      storage: false
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .metadata.labels['cluster\.x-k8s\.io/cluster-name']
          description: Cluster the object belongs to
        - name: Machine
          type: string
          jsonPath: .metadata.ownerReferences[?(@.kind=="Machine")].name
          description: Machine that owns the object
        - name: Ready
          type: string
          jsonPath: .status.ready
          description: Provisioning is complete
        - name: Address
          type: string
          jsonPath: .status.addresses[?(@.type=="ExternalIP")].address
          description: Address of the machine
        - name: ProviderID
          type: string
          jsonPath: .spec.providerID
          description: Identity of the VM, equal to that of the Node
          priority: 1
        - name: FailureDomain
          type: string
          jsonPath: .status.failureDomain
          description: Failure domain the VM was placed in
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since creation
        - name: State
          type: string
          jsonPath: .status.conditions[?(@.type=="VMProvisioningReady")].reason
          description: How far the VM's first start got; it stays when the VM stops or is gone
          priority: 1
        - name: Why
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: What blocks the machine, and how to fix it
      schema:
        openAPIV3Schema:
          description: HarvesterMachine is one VM on Harvester that is, or becomes, a node of a workload cluster.
          type: object
          properties:
            apiVersion:
              description: Group and version of this representation of the object.
              type: string
            kind:
              description: Kind of the object.
              type: string
            metadata:
              type: object
            spec:
              description: The machine wanted.
              type: object
              properties:
                cpu:
                  description: CPU cores of the VM.
                  type: integer
                  format: int32
                failureDomain:
                  description: Failure domain to place the VM in; used only when the owner Machine names none.
                  type: string
                failureDomainPolicy:
                  description: "What the failure domain means for scheduling. `Required`: only hosts of the domain. `Preferred`: others when the domain has no room. Absent: `Preferred` for a single host, else `Required`."
                  type: string
                  enum:
                    - Required
                    - Preferred
                firmware:
                  description: Firmware the VM boots with.
                  type: object
                  properties:
                    efi:
                      description: "Boot by UEFI. Absent: BIOS."
                      type: boolean
                    secureBoot:
                      description: UEFI Secure Boot; needs `efi` and an image with a signed boot loader.
                      type: boolean
                gpus:
                  description: Virtual GPUs (vGPU) for the VM. It cannot be migrated live then.
                  type: array
                  maxItems: 32
                  items:
                    description: One device.
                    type: object
                    properties:
                      deviceName:
                        description: Resource name of such devices, as Harvester's add-on `pcidevices-controller` offers them. The VM gets any that is free.
                        type: string
                        minLength: 1
                        maxLength: 253
                      name:
                        description: Name of the device within the VM.
                        type: string
                        minLength: 1
                        maxLength: 63
                    required:
                      - deviceName
                      - name
                hostDevices:
                  description: PCI and USB devices of the Harvester host that are passed through to the VM. It cannot be migrated live then.
                  type: array
                  maxItems: 32
                  items:
                    description: One device.
                    type: object
                    properties:
                      deviceName:
                        description: Resource name of such devices, as Harvester's add-on `pcidevices-controller` offers them. The VM gets any that is free.
                        type: string
                        minLength: 1
                        maxLength: 253
                      name:
                        description: Name of the device within the VM.
                        type: string
                        minLength: 1
                        maxLength: 63
                    required:
                      - deviceName
                      - name
                ipamNetworkConfig:
                  description: Static addresses from IPAM providers for this machine. Wins over every `vmNetworkConfig`, and over the cluster's `ipamNetworkConfig`.
                  type: object
                  properties:
                    dnsSearch:
                      description: DNS search domains.
                      type: array
                      items:
                        type: string
                    dnsServers:
                      description: IP addresses of the DNS servers.
                      type: array
                      items:
                        type: string
                    gateway:
                      description: IP address of the gateway, for addresses of its family that come without one.
                      type: string
                    pools:
                      description: Pools of IPAM providers. The machine gets one address of each, for its first interface; an IPv4 and an IPv6 pool give it both families.
                      type: array
                      minItems: 1
                      maxItems: 4
                      items:
                        type: object
                        properties:
                          apiGroup:
                            description: API group of the pool's kind.
                            type: string
                            minLength: 1
                            maxLength: 253
                          kind:
                            description: Kind of the pool.
                            type: string
                            minLength: 1
                            maxLength: 63
                          name:
                            description: Name of the pool, in the namespace of the machine unless its kind has no namespaces.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                          - apiGroup
                          - kind
                          - name
                  required:
                    - pools
                maxCpu:
                  description: "CPU cores that the VM can be given while it runs. Counts as its limit in quotas. Absent: it keeps those of `cpu`."
                  type: integer
                  format: int32
                maxMemory:
                  description: "Memory that the VM can be given while it runs, as a quantity. Counts as its limit in quotas. Absent: it keeps that of `memory`."
                  type: string
                memory:
                  description: Memory of the VM in bytes, as a quantity.
                  type: string
                networkConfig:
                  description: A fixed address for this machine. Wins over the cluster's pools; not together with `vmNetworkConfig`.
                  type: object
                  properties:
                    address:
                      description: IP address of the machine.
                      type: string
                    dnsSearch:
                      description: DNS search domains.
                      type: array
                      items:
                        type: string
                    dnsServers:
                      description: IP addresses of the DNS servers.
                      type: array
                      items:
                        type: string
                    gateway:
                      description: IP address of the gateway.
                      type: string
                    subnetMask:
                      description: "Mask of the machine's network, in dotted form or as prefix length. Absent: that of the cluster's `vmNetworkConfig`."
                      type: string
                  required:
                    - address
                    - gateway
                networkConfigs:
                  description: "Pools, gateway and mask of each interface: the first entry is for the first of `networks`, and so on. An entry wins over every `vmNetworkConfig`; where there is none, that holds. Not together with `networkConfig`."
                  type: array
                  items:
                    description: One interface.
                    type: object
                    properties:
                      gateway:
                        description: IP address of the gateway of the interface's network. The first interface's is the one in use; those of the others have a higher metric.
                        type: string
                      ipPoolRef:
                        description: Name of one IPPool of Harvester.
                        type: string
                      ipPoolRefs:
                        description: "Names of IPPools of Harvester, tried in this order: the next one when one is exhausted. A pool with `selector.network` serves only interfaces in that network. Wins over `ipPoolRef` when not empty."
                        type: array
                        items:
                          type: string
                      subnetMask:
                        description: Mask of the interface's network in dotted form.
                        type: string
                    required:
                      - gateway
                      - subnetMask
                networks:
                  description: VM networks of Harvester, one interface each in this order, as `namespace/name` or `name` (then in the target namespace if it is there, else in `default`).
                  type: array
                  items:
                    type: string
                nodeAffinity:
                  description: Harvester hosts the VM may or should run on, as for Pods.
                  type: object
                  properties:
                    preferredDuringSchedulingIgnoredDuringExecution:
                      description: Hosts the VM is scheduled on if possible; the weights of matching entries are added up.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        description: A preference and how much it counts.
                        type: object
                        properties:
                          preference:
                            description: A set of nodes.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the node's labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchFields:
                                description: Requirements on the node's fields; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                          weight:
                            description: Weight of the preference, 1 to 100.
                            type: integer
                            format: int32
                        required:
                          - preference
                          - weight
                    requiredDuringSchedulingIgnoredDuringExecution:
                      description: Hosts the VM may be scheduled on.
                      type: object
                      x-kubernetes-map-type: atomic
                      properties:
                        nodeSelectorTerms:
                          description: The host must match at least one of these.
                          type: array
                          x-kubernetes-list-type: atomic
                          items:
                            description: A set of nodes.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the node's labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchFields:
                                description: Requirements on the node's fields; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                      required:
                        - nodeSelectorTerms
                providerID:
                  description: "Written by capfn: `harvester://<uid of the VM>`, or what the Node already has. Byte for byte the Node's `spec.providerID`."
                  type: string
                sshKeyPair:
                  description: KeyPair of Harvester whose public key is authorised, as `namespace/name` or `name` (then in the target namespace).
                  type: string
                sshUser:
                  description: User of the image that logs in by SSH.
                  type: string
                tpm:
                  description: Trusted Platform Module of the VM.
                  type: object
                  properties:
                    enabled:
                      description: The VM has an emulated TPM 2.0.
                      type: boolean
                    persistent:
                      description: The TPM keeps its state when the VM restarts; needs `enabled`.
                      type: boolean
                vmAnnotations:
                  description: Annotations of the VM on Harvester, beside those of capfn, Harvester and KubeVirt.
                  type: object
                  additionalProperties:
                    type: string
                vmLabels:
                  description: Labels of the VM on Harvester, beside those of capfn, Harvester and KubeVirt.
                  type: object
                  additionalProperties:
                    type: string
                vmNetworkConfig:
                  description: Static addresses from pools for this machine, instead of the cluster's `vmNetworkConfig`.
                  type: object
                  properties:
                    dnsSearch:
                      description: DNS search domains.
                      type: array
                      items:
                        type: string
                    dnsServers:
                      description: IP addresses of the DNS servers.
                      type: array
                      items:
                        type: string
                    gateway:
                      description: IP address of the gateway of the VM network.
                      type: string
                    interfaces:
                      description: "Pools, gateway and mask of each interface: the first entry is for the first of the machine's `networks`, and so on. Without an entry the first interface goes by the fields beside this one, and the others use DHCP."
                      type: array
                      items:
                        description: One interface.
                        type: object
                        properties:
                          gateway:
                            description: IP address of the gateway of the interface's network. The first interface's is the one in use; those of the others have a higher metric.
                            type: string
                          ipPoolRef:
                            description: Name of one IPPool of Harvester.
                            type: string
                          ipPoolRefs:
                            description: "Names of IPPools of Harvester, tried in this order: the next one when one is exhausted. A pool with `selector.network` serves only interfaces in that network. Wins over `ipPoolRef` when not empty."
                            type: array
                            items:
                              type: string
                          subnetMask:
                            description: Mask of the interface's network in dotted form.
                            type: string
                        required:
                          - gateway
                          - subnetMask
                    ipPool:
                      description: An IPPool to create on Harvester. At the HarvesterCluster only; not together with `ipPoolRef(s)`.
                      type: object
                      properties:
                        gateway:
                          description: IP address of the gateway; must lie in the subnet.
                          type: string
                        rangeEnd:
                          description: "Last address that may be given out. Absent: the last of the subnet."
                          type: string
                        rangeStart:
                          description: "First address that may be given out. Absent: the first of the subnet."
                          type: string
                        subnet:
                          description: Subnet of the addresses in CIDR notation.
                          type: string
                        vmNetwork:
                          description: VM network of Harvester the addresses belong to, as `namespace/name` or `name` (then in the target namespace if it is there, else in `default`).
                          type: string
                      required:
                        - gateway
                        - subnet
                        - vmNetwork
                    ipPoolRef:
                      description: Name of one IPPool of Harvester. For an inline `ipPool` the name of the created pool is written here.
                      type: string
                    ipPoolRefs:
                      description: "Names of IPPools of Harvester, tried in this order: the next one when one is exhausted. A pool with `selector.network` serves only machines attached to that network. Wins over `ipPoolRef` when not empty."
                      type: array
                      items:
                        type: string
                    subnetMask:
                      description: Mask of the VM network in dotted form.
                      type: string
                  required:
                    - gateway
                    - subnetMask
                volumes:
                  description: Disks of the VM, in this order.
                  type: array
                  items:
                    description: One disk.
                    type: object
                    properties:
                      accessMode:
                        description: "Access mode of the disk's PersistentVolumeClaim. Absent: what the volume needs for live migration, ReadWriteMany."
                        type: string
                        enum:
                          - ReadWriteMany
                          - ReadWriteOnce
                      bootOrder:
                        description: "Place in the boot order, from 1. Absent or 0: not booted from."
                        type: integer
                      imageName:
                        description: VM image of Harvester, as `namespace/name` or `name` (then in the target namespace), by display name or resource name. Needed for `image`.
                        type: string
                      storageClass:
                        description: StorageClass of Harvester. Needed for `storageClass`.
                        type: string
                      volumeMode:
                        description: "Volume mode of the disk's PersistentVolumeClaim. Absent: Block."
                        type: string
                        enum:
                          - Block
                          - Filesystem
                      volumeSize:
                        description: Size of the disk in bytes, as a quantity.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                      volumeType:
                        description: "`image`: a copy of a VM image. `storageClass`: an empty disk."
                        type: string
                    required:
                      - volumeType
                workloadAffinity:
                  description: Workloads of the Harvester cluster the VM must or should run next to, as for Pods.
                  type: object
                  properties:
                    preferredDuringSchedulingIgnoredDuringExecution:
                      description: Pods the VM runs next to if possible; the weights of matching entries are added up.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        description: A preference and how much it counts.
                        type: object
                        properties:
                          podAffinityTerm:
                            description: Pods to be near to, and what near means.
                            type: object
                            properties:
                              labelSelector:
                                description: The pods meant, by label. Absent matches no pod.
                                type: object
                                x-kubernetes-map-type: atomic
                                properties:
                                  matchExpressions:
                                    description: Requirements on the labels; all must hold.
                                    type: array
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: One requirement on labels.
                                      type: object
                                      properties:
                                        key:
                                          description: Label key.
                                          type: string
                                        operator:
                                          description: In, NotIn, Exists or DoesNotExist.
                                          type: string
                                        values:
                                          description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                          type: array
                                          x-kubernetes-list-type: atomic
                                          items:
                                            type: string
                                      required:
                                        - key
                                        - operator
                                  matchLabels:
                                    description: Labels that must be present with exactly these values.
                                    type: object
                                    additionalProperties:
                                      type: string
                              matchLabelKeys:
                                description: Label keys whose value must equal that of the incoming pod.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                              mismatchLabelKeys:
                                description: Label keys whose value must differ from that of the incoming pod.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                              namespaceSelector:
                                description: Namespaces the pods are looked for in, by label. Empty matches all.
                                type: object
                                x-kubernetes-map-type: atomic
                                properties:
                                  matchExpressions:
                                    description: Requirements on the labels; all must hold.
                                    type: array
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: One requirement on labels.
                                      type: object
                                      properties:
                                        key:
                                          description: Label key.
                                          type: string
                                        operator:
                                          description: In, NotIn, Exists or DoesNotExist.
                                          type: string
                                        values:
                                          description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                          type: array
                                          x-kubernetes-list-type: atomic
                                          items:
                                            type: string
                                      required:
                                        - key
                                        - operator
                                  matchLabels:
                                    description: Labels that must be present with exactly these values.
                                    type: object
                                    additionalProperties:
                                      type: string
                              namespaces:
                                description: Namespaces the pods are looked for in, by name.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                              topologyKey:
                                description: Node label; hosts with the same value count as the same place.
                                type: string
                            required:
                              - topologyKey
                          weight:
                            description: Weight of the preference, 1 to 100.
                            type: integer
                            format: int32
                        required:
                          - podAffinityTerm
                          - weight
                    requiredDuringSchedulingIgnoredDuringExecution:
                      description: Pods the VM must run next to; all terms must hold.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        description: Pods to be near to, and what near means.
                        type: object
                        properties:
                          labelSelector:
                            description: The pods meant, by label. Absent matches no pod.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on labels.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists or DoesNotExist.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchLabels:
                                description: Labels that must be present with exactly these values.
                                type: object
                                additionalProperties:
                                  type: string
                          matchLabelKeys:
                            description: Label keys whose value must equal that of the incoming pod.
                            type: array
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                          mismatchLabelKeys:
                            description: Label keys whose value must differ from that of the incoming pod.
                            type: array
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                          namespaceSelector:
                            description: Namespaces the pods are looked for in, by label. Empty matches all.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on labels.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists or DoesNotExist.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchLabels:
                                description: Labels that must be present with exactly these values.
                                type: object
                                additionalProperties:
                                  type: string
                          namespaces:
                            description: Namespaces the pods are looked for in, by name.
                            type: array
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                          topologyKey:
                            description: Node label; hosts with the same value count as the same place.
                            type: string
                        required:
                          - topologyKey
              required:
                - cpu
                - memory
                - networks
                - sshKeyPair
                - sshUser
                - volumes
            status:
              description: The machine observed.
              type: object
              properties:
                addresses:
                  description: Addresses of the machine.
                  type: array
                  items:
                    description: One address.
                    type: object
                    properties:
                      address:
                        description: The address.
                        type: string
                        minLength: 1
                        maxLength: 256
                      type:
                        description: Kind of the address.
                        type: string
                        enum:
                          - Hostname
                          - ExternalIP
                          - InternalIP
                          - ExternalDNS
                          - InternalDNS
                    required:
                      - address
                      - type
                allocatedIPAddress:
                  description: IP address allocated to the machine from a pool.
                  type: string
                allocatedIPAddresses:
                  description: IP addresses allocated from pools, one for each interface that has one, in the order of `spec.networks`.
                  type: array
                  items:
                    description: One interface.
                    type: object
                    properties:
                      ipAddress:
                        description: IP address of the interface.
                        type: string
                      network:
                        description: The interface's network, as it stands in `spec.networks`.
                        type: string
                      poolRef:
                        description: Name of the IPPool the address is from.
                        type: string
                    required:
                      - ipAddress
                      - network
                      - poolRef
                allocatedPoolRef:
                  description: Name of the IPPool the address is from.
                  type: string
                conditions:
                  description: Observations of the object, one per type.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    description: One observation of the object.
                    type: object
                    properties:
                      lastTransitionTime:
                        description: When `status` last changed, RFC 3339.
                        type: string
                        format: date-time
                      message:
                        description: Why, for a person. May be empty.
                        type: string
                        maxLength: 32768
                      observedGeneration:
                        description: The `metadata.generation` that was evaluated; older than the current one means out of date.
                        type: integer
                        format: int64
                        minimum: 0
                      reason:
                        description: Why, as one CamelCase word a program can test.
                        type: string
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      status:
                        description: Whether it holds. `Unknown` when it was not evaluated.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      type:
                        description: What the condition is about, in CamelCase or as `domain/CamelCase`.
                        type: string
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                    required:
                      - lastTransitionTime
                      - message
                      - reason
                      - status
                      - type
                failureDomain:
                  description: Failure domain the VM was placed in.
                  type: string
                failureMessage:
                  description: Never written.
                  type: string
                failureReason:
                  description: Never written.
                  type: string
                initialization:
                  description: What the v1beta2 contract of Cluster API reads.
                  type: object
                  properties:
                    provisioned:
                      description: Provisioning is complete. Read by Cluster API (contract v1beta2); once true it stays true.
                      type: boolean
                ready:
                  description: Provisioning is complete. Read by Cluster API (contract v1beta1).
                  type: boolean
          required:
            - spec
      subresources:
        status: {}
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .metadata.labels['cluster\.x-k8s\.io/cluster-name']
          description: Cluster the object belongs to
        - name: Machine
          type: string
          jsonPath: .metadata.ownerReferences[?(@.kind=="Machine")].name
          description: Machine that owns the object
        - name: Ready
          type: string
          jsonPath: .status.ready
          description: Provisioning is complete
        - name: Address
          type: string
          jsonPath: .status.addresses[?(@.type=="ExternalIP")].address
          description: Address of the machine
        - name: ProviderID
          type: string
          jsonPath: .spec.providerID
          description: Identity of the VM, equal to that of the Node
          priority: 1
        - name: FailureDomain
          type: string
          jsonPath: .status.failureDomain
          description: Failure domain the VM was placed in
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since creation
        - name: State
          type: string
          jsonPath: .status.conditions[?(@.type=="VMProvisioningReady")].reason
          description: How far the VM's first start got; it stays when the VM stops or is gone
          priority: 1
        - name: Why
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: What blocks the machine, and how to fix it
      schema:
        openAPIV3Schema:
          description: HarvesterMachine is one VM on Harvester that is, or becomes, a node of a workload cluster.
          type: object
          properties:
            apiVersion:
              description: Group and version of this representation of the object.
              type: string
            kind:
              description: Kind of the object.
              type: string
            metadata:
              type: object
            spec:
              description: The machine wanted.
              type: object
              properties:
                cpu:
                  description: CPU cores of the VM.
                  type: integer
                  format: int32
                failureDomain:
                  description: Failure domain to place the VM in; used only when the owner Machine names none.
                  type: string
                failureDomainPolicy:
                  description: "What the failure domain means for scheduling. `Required`: only hosts of the domain. `Preferred`: others when the domain has no room. Absent: `Preferred` for a single host, else `Required`."
                  type: string
                  enum:
                    - Required
                    - Preferred
                firmware:
                  description: Firmware the VM boots with.
                  type: object
                  properties:
                    efi:
                      description: "Boot by UEFI. Absent: BIOS."
                      type: boolean
                    secureBoot:
                      description: UEFI Secure Boot; needs `efi` and an image with a signed boot loader.
                      type: boolean
                gpus:
                  description: Virtual GPUs (vGPU) for the VM. It cannot be migrated live then.
                  type: array
                  maxItems: 32
                  items:
                    description: One device.
                    type: object
                    properties:
                      deviceName:
                        description: Resource name of such devices, as Harvester's add-on `pcidevices-controller` offers them. The VM gets any that is free.
                        type: string
                        minLength: 1
                        maxLength: 253
                      name:
                        description: Name of the device within the VM.
                        type: string
                        minLength: 1
                        maxLength: 63
                    required:
                      - deviceName
                      - name
                hostDevices:
                  description: PCI and USB devices of the Harvester host that are passed through to the VM. It cannot be migrated live then.
                  type: array
                  maxItems: 32
                  items:
                    description: One device.
                    type: object
                    properties:
                      deviceName:
                        description: Resource name of such devices, as Harvester's add-on `pcidevices-controller` offers them. The VM gets any that is free.
                        type: string
                        minLength: 1
                        maxLength: 253
                      name:
                        description: Name of the device within the VM.
                        type: string
                        minLength: 1
                        maxLength: 63
                    required:
                      - deviceName
                      - name
                ipamNetworkConfig:
                  description: Static addresses from IPAM providers for this machine. Wins over every `vmNetworkConfig`, and over the cluster's `ipamNetworkConfig`.
                  type: object
                  properties:
                    dnsSearch:
                      description: DNS search domains.
                      type: array
                      items:
                        type: string
                    dnsServers:
                      description: IP addresses of the DNS servers.
                      type: array
                      items:
                        type: string
                    gateway:
                      description: IP address of the gateway, for addresses of its family that come without one.
                      type: string
                    pools:
                      description: Pools of IPAM providers. The machine gets one address of each, for its first interface; an IPv4 and an IPv6 pool give it both families.
                      type: array
                      minItems: 1
                      maxItems: 4
                      items:
                        type: object
                        properties:
                          apiGroup:
                            description: API group of the pool's kind.
                            type: string
                            minLength: 1
                            maxLength: 253
                          kind:
                            description: Kind of the pool.
                            type: string
                            minLength: 1
                            maxLength: 63
                          name:
                            description: Name of the pool, in the namespace of the machine unless its kind has no namespaces.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                          - apiGroup
                          - kind
                          - name
                  required:
                    - pools
                maxCpu:
                  description: "CPU cores that the VM can be given while it runs. Counts as its limit in quotas. Absent: it keeps those of `cpu`."
                  type: integer
                  format: int32
                maxMemory:
                  description: "Memory that the VM can be given while it runs, as a quantity. Counts as its limit in quotas. Absent: it keeps that of `memory`."
                  type: string
                memory:
                  description: Memory of the VM in bytes, as a quantity.
                  type: string
                networkConfig:
                  description: A fixed address for this machine. Wins over the cluster's pools; not together with `vmNetworkConfig`.
                  type: object
                  properties:
                    address:
                      description: IP address of the machine.
                      type: string
                    dnsSearch:
                      description: DNS search domains.
                      type: array
                      items:
                        type: string
                    dnsServers:
                      description: IP addresses of the DNS servers.
                      type: array
                      items:
                        type: string
                    gateway:
                      description: IP address of the gateway.
                      type: string
                    subnetMask:
                      description: "Mask of the machine's network, in dotted form or as prefix length. Absent: that of the cluster's `vmNetworkConfig`."
                      type: string
                  required:
                    - address
                    - gateway
                networkConfigs:
                  description: "Pools, gateway and mask of each interface: the first entry is for the first of `networks`, and so on. An entry wins over every `vmNetworkConfig`; where there is none, that holds. Not together with `networkConfig`."
                  type: array
                  items:
                    description: One interface.
                    type: object
                    properties:
                      gateway:
                        description: IP address of the gateway of the interface's network. The first interface's is the one in use; those of the others have a higher metric.
                        type: string
                      ipPoolRef:
                        description: Name of one IPPool of Harvester.
                        type: string
                      ipPoolRefs:
                        description: "Names of IPPools of Harvester, tried in this order: the next one when one is exhausted. A pool with `selector.network` serves only interfaces in that network. Wins over `ipPoolRef` when not empty."
                        type: array
                        items:
                          type: string
                      subnetMask:
                        description: Mask of the interface's network in dotted form.
                        type: string
                    required:
                      - gateway
                      - subnetMask
                networks:
                  description: VM networks of Harvester, one interface each in this order, as `namespace/name` or `name` (then in the target namespace if it is there, else in `default`).
                  type: array
                  items:
                    type: string
                nodeAffinity:
                  description: Harvester hosts the VM may or should run on, as for Pods.
                  type: object
                  properties:
                    preferredDuringSchedulingIgnoredDuringExecution:
                      description: Hosts the VM is scheduled on if possible; the weights of matching entries are added up.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        description: A preference and how much it counts.
                        type: object
                        properties:
                          preference:
                            description: A set of nodes.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the node's labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchFields:
                                description: Requirements on the node's fields; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                          weight:
                            description: Weight of the preference, 1 to 100.
                            type: integer
                            format: int32
                        required:
                          - preference
                          - weight
                    requiredDuringSchedulingIgnoredDuringExecution:
                      description: Hosts the VM may be scheduled on.
                      type: object
                      x-kubernetes-map-type: atomic
                      properties:
                        nodeSelectorTerms:
                          description: The host must match at least one of these.
                          type: array
                          x-kubernetes-list-type: atomic
                          items:
                            description: A set of nodes.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the node's labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchFields:
                                description: Requirements on the node's fields; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on a node.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key (or field name) of the node.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists, DoesNotExist, Gt or Lt.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                      required:
                        - nodeSelectorTerms
                providerID:
                  description: "Written by capfn: `harvester://<uid of the VM>`, or what the Node already has. Byte for byte the Node's `spec.providerID`."
                  type: string
                sshKeyPair:
                  description: KeyPair of Harvester whose public key is authorised, as `namespace/name` or `name` (then in the target namespace).
                  type: string
                sshUser:
                  description: User of the image that logs in by SSH.
                  type: string
                tpm:
                  description: Trusted Platform Module of the VM.
                  type: object
                  properties:
                    enabled:
                      description: The VM has an emulated TPM 2.0.
                      type: boolean
                    persistent:
                      description: The TPM keeps its state when the VM restarts; needs `enabled`.
                      type: boolean
                vmAnnotations:
                  description: Annotations of the VM on Harvester, beside those of capfn, Harvester and KubeVirt.
                  type: object
                  additionalProperties:
                    type: string
                vmLabels:
                  description: Labels of the VM on Harvester, beside those of capfn, Harvester and KubeVirt.
                  type: object
                  additionalProperties:
                    type: string
                vmNetworkConfig:
                  description: Static addresses from pools for this machine, instead of the cluster's `vmNetworkConfig`.
                  type: object
                  properties:
                    dnsSearch:
                      description: DNS search domains.
                      type: array
                      items:
                        type: string
                    dnsServers:
                      description: IP addresses of the DNS servers.
                      type: array
                      items:
                        type: string
                    gateway:
                      description: IP address of the gateway of the VM network.
                      type: string
                    interfaces:
                      description: "Pools, gateway and mask of each interface: the first entry is for the first of the machine's `networks`, and so on. Without an entry the first interface goes by the fields beside this one, and the others use DHCP."
                      type: array
                      items:
                        description: One interface.
                        type: object
                        properties:
                          gateway:
                            description: IP address of the gateway of the interface's network. The first interface's is the one in use; those of the others have a higher metric.
                            type: string
                          ipPoolRef:
                            description: Name of one IPPool of Harvester.
                            type: string
                          ipPoolRefs:
                            description: "Names of IPPools of Harvester, tried in this order: the next one when one is exhausted. A pool with `selector.network` serves only interfaces in that network. Wins over `ipPoolRef` when not empty."
                            type: array
                            items:
                              type: string
                          subnetMask:
                            description: Mask of the interface's network in dotted form.
                            type: string
                        required:
                          - gateway
                          - subnetMask
                    ipPool:
                      description: An IPPool to create on Harvester. At the HarvesterCluster only; not together with `ipPoolRef(s)`.
                      type: object
                      properties:
                        gateway:
                          description: IP address of the gateway; must lie in the subnet.
                          type: string
                        rangeEnd:
                          description: "Last address that may be given out. Absent: the last of the subnet."
                          type: string
                        rangeStart:
                          description: "First address that may be given out. Absent: the first of the subnet."
                          type: string
                        subnet:
                          description: Subnet of the addresses in CIDR notation.
                          type: string
                        vmNetwork:
                          description: VM network of Harvester the addresses belong to, as `namespace/name` or `name` (then in the target namespace if it is there, else in `default`).
                          type: string
                      required:
                        - gateway
                        - subnet
                        - vmNetwork
                    ipPoolRef:
                      description: Name of one IPPool of Harvester. For an inline `ipPool` the name of the created pool is written here.
                      type: string
                    ipPoolRefs:
                      description: "Names of IPPools of Harvester, tried in this order: the next one when one is exhausted. A pool with `selector.network` serves only machines attached to that network. Wins over `ipPoolRef` when not empty."
                      type: array
                      items:
                        type: string
                    subnetMask:
                      description: Mask of the VM network in dotted form.
                      type: string
                  required:
                    - gateway
                    - subnetMask
                volumes:
                  description: Disks of the VM, in this order.
                  type: array
                  items:
                    description: One disk.
                    type: object
                    properties:
                      accessMode:
                        description: "Access mode of the disk's PersistentVolumeClaim. Absent: what the volume needs for live migration, ReadWriteMany."
                        type: string
                        enum:
                          - ReadWriteMany
                          - ReadWriteOnce
                      bootOrder:
                        description: "Place in the boot order, from 1. Absent or 0: not booted from."
                        type: integer
                      imageName:
                        description: VM image of Harvester, as `namespace/name` or `name` (then in the target namespace), by display name or resource name. Needed for `image`.
                        type: string
                      storageClass:
                        description: StorageClass of Harvester. Needed for `storageClass`.
                        type: string
                      volumeMode:
                        description: "Volume mode of the disk's PersistentVolumeClaim. Absent: Block."
                        type: string
                        enum:
                          - Block
                          - Filesystem
                      volumeSize:
                        description: Size of the disk in bytes, as a quantity.
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                      volumeType:
                        description: "`image`: a copy of a VM image. `storageClass`: an empty disk."
                        type: string
                        enum:
                          - image
                          - storageClass
                    required:
                      - volumeType
                workloadAffinity:
                  description: Workloads of the Harvester cluster the VM must or should run next to, as for Pods.
                  type: object
                  properties:
                    preferredDuringSchedulingIgnoredDuringExecution:
                      description: Pods the VM runs next to if possible; the weights of matching entries are added up.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        description: A preference and how much it counts.
                        type: object
                        properties:
                          podAffinityTerm:
                            description: Pods to be near to, and what near means.
                            type: object
                            properties:
                              labelSelector:
                                description: The pods meant, by label. Absent matches no pod.
                                type: object
                                x-kubernetes-map-type: atomic
                                properties:
                                  matchExpressions:
                                    description: Requirements on the labels; all must hold.
                                    type: array
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: One requirement on labels.
                                      type: object
                                      properties:
                                        key:
                                          description: Label key.
                                          type: string
                                        operator:
                                          description: In, NotIn, Exists or DoesNotExist.
                                          type: string
                                        values:
                                          description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                          type: array
                                          x-kubernetes-list-type: atomic
                                          items:
                                            type: string
                                      required:
                                        - key
                                        - operator
                                  matchLabels:
                                    description: Labels that must be present with exactly these values.
                                    type: object
                                    additionalProperties:
                                      type: string
                              matchLabelKeys:
                                description: Label keys whose value must equal that of the incoming pod.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                              mismatchLabelKeys:
                                description: Label keys whose value must differ from that of the incoming pod.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                              namespaceSelector:
                                description: Namespaces the pods are looked for in, by label. Empty matches all.
                                type: object
                                x-kubernetes-map-type: atomic
                                properties:
                                  matchExpressions:
                                    description: Requirements on the labels; all must hold.
                                    type: array
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: One requirement on labels.
                                      type: object
                                      properties:
                                        key:
                                          description: Label key.
                                          type: string
                                        operator:
                                          description: In, NotIn, Exists or DoesNotExist.
                                          type: string
                                        values:
                                          description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                          type: array
                                          x-kubernetes-list-type: atomic
                                          items:
                                            type: string
                                      required:
                                        - key
                                        - operator
                                  matchLabels:
                                    description: Labels that must be present with exactly these values.
                                    type: object
                                    additionalProperties:
                                      type: string
                              namespaces:
                                description: Namespaces the pods are looked for in, by name.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                              topologyKey:
                                description: Node label; hosts with the same value count as the same place.
                                type: string
                            required:
                              - topologyKey
                          weight:
                            description: Weight of the preference, 1 to 100.
                            type: integer
                            format: int32
                        required:
                          - podAffinityTerm
                          - weight
                    requiredDuringSchedulingIgnoredDuringExecution:
                      description: Pods the VM must run next to; all terms must hold.
                      type: array
                      x-kubernetes-list-type: atomic
                      items:
                        description: Pods to be near to, and what near means.
                        type: object
                        properties:
                          labelSelector:
                            description: The pods meant, by label. Absent matches no pod.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on labels.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists or DoesNotExist.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchLabels:
                                description: Labels that must be present with exactly these values.
                                type: object
                                additionalProperties:
                                  type: string
                          matchLabelKeys:
                            description: Label keys whose value must equal that of the incoming pod.
                            type: array
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                          mismatchLabelKeys:
                            description: Label keys whose value must differ from that of the incoming pod.
                            type: array
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                          namespaceSelector:
                            description: Namespaces the pods are looked for in, by label. Empty matches all.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchExpressions:
                                description: Requirements on the labels; all must hold.
                                type: array
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One requirement on labels.
                                  type: object
                                  properties:
                                    key:
                                      description: Label key.
                                      type: string
                                    operator:
                                      description: In, NotIn, Exists or DoesNotExist.
                                      type: string
                                    values:
                                      description: "Values the operator compares with: not empty for In and NotIn, empty for Exists and DoesNotExist, one integer for Gt and Lt."
                                      type: array
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                  required:
                                    - key
                                    - operator
                              matchLabels:
                                description: Labels that must be present with exactly these values.
                                type: object
                                additionalProperties:
                                  type: string
                          namespaces:
                            description: Namespaces the pods are looked for in, by name.
                            type: array
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                          topologyKey:
                            description: Node label; hosts with the same value count as the same place.
                            type: string
                        required:
                          - topologyKey
              required:
                - cpu
                - memory
                - networks
                - sshKeyPair
                - sshUser
                - volumes
            status:
              description: The machine observed.
              type: object
              properties:
                addresses:
                  description: Addresses of the machine.
                  type: array
                  items:
                    description: One address.
                    type: object
                    properties:
                      address:
                        description: The address.
                        type: string
                        minLength: 1
                        maxLength: 256
                      type:
                        description: Kind of the address.
                        type: string
                        enum:
                          - Hostname
                          - ExternalIP
                          - InternalIP
                          - ExternalDNS
                          - InternalDNS
                    required:
                      - address
                      - type
                allocatedIPAddress:
                  description: IP address allocated to the machine from a pool.
                  type: string
                allocatedIPAddresses:
                  description: IP addresses allocated from pools, one for each interface that has one, in the order of `spec.networks`.
                  type: array
                  items:
                    description: One interface.
                    type: object
                    properties:
                      ipAddress:
                        description: IP address of the interface.
                        type: string
                      network:
                        description: The interface's network, as it stands in `spec.networks`.
                        type: string
                      poolRef:
                        description: Name of the IPPool the address is from.
                        type: string
                    required:
                      - ipAddress
                      - network
                      - poolRef
                allocatedPoolRef:
                  description: Name of the IPPool the address is from.
                  type: string
                conditions:
                  description: Observations of the object, one per type.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    description: One observation of the object.
                    type: object
                    properties:
                      lastTransitionTime:
                        description: When `status` last changed, RFC 3339.
                        type: string
                        format: date-time
                      message:
                        description: Why, for a person. May be empty.
                        type: string
                        maxLength: 32768
                      observedGeneration:
                        description: The `metadata.generation` that was evaluated; older than the current one means out of date.
                        type: integer
                        format: int64
                        minimum: 0
                      reason:
                        description: Why, as one CamelCase word a program can test.
                        type: string
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      status:
                        description: Whether it holds. `Unknown` when it was not evaluated.
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      type:
                        description: What the condition is about, in CamelCase or as `domain/CamelCase`.
                        type: string
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                    required:
                      - lastTransitionTime
                      - message
                      - reason
                      - status
                      - type
                failureDomain:
                  description: Failure domain the VM was placed in.
                  type: string
                initialization:
                  description: What the v1beta2 contract of Cluster API reads.
                  type: object
                  properties:
                    provisioned:
                      description: Provisioning is complete. Read by Cluster API (contract v1beta2); once true it stays true.
                      type: boolean
                ready:
                  description: Provisioning is complete. Read by Cluster API (contract v1beta1).
                  type: boolean
          required:
            - spec
      subresources:
        status: {}
