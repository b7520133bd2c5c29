import type {
  ClusterConditionType,
  ClusterReason,
  MachineConditionType,
  MachineReason,
  templateConditions,
} from "#api/condition-names.ts";

/** What a condition says, and what each of its reasons does: words for people, of which the reference page is made. */
export interface ConditionMeaning<Reason extends string> {
  readonly meaning: string;
  readonly reasons: Readonly<Partial<Record<Reason, string>>>;
}

export type SummaryReason = "Ready" | "NotReady" | "Deleting" | "Paused" | "NotPaused";

const paused: ConditionMeaning<SummaryReason> = {
  meaning:
    "capfn leaves the object alone: `spec.paused` of its Cluster is true, or it has the annotation `cluster.x-k8s.io/paused`.",
  reasons: {
    Paused: "It is paused. To resume, set `spec.paused` to false or remove the annotation.",
    NotPaused: "It was paused before.",
  },
};
const ready: ConditionMeaning<SummaryReason> = {
  meaning: "Everything is in place. Cluster API shows this summary on its own object.",
  reasons: {
    Ready: "Nothing to do.",
    NotReady: "The message says what is blocking the object and how to fix it.",
    Deleting: "The object is being deleted.",
  },
};
const LOOKED_AT = {
  meaning: "Answers the annotation `capfn.dev/look-at`; the message is the annotation's value.",
  reasons: { LookedAt: "capfn has checked the object again." },
} as const;

/** Of a HarvesterCluster. */
export const clusterMeanings: Readonly<
  Record<ClusterConditionType, ConditionMeaning<ClusterReason | SummaryReason>>
> = {
  HarvesterConnectionReady: {
    meaning: "capfn is connected to Harvester with the identity Secret.",
    reasons: {
      HarvesterConnectionInProgress: "capfn is connecting.",
      HarvesterAuthenticationFailed:
        "The identity Secret is missing or holds no valid kubeconfig, or Harvester rejects its credentials. Fix the Secret; capfn uses it at once.",
      HarvesterConnectionFailed:
        "Harvester does not answer, its certificate is not trusted, or its Deployment `harvester` is not Available. Check the network and the server in the kubeconfig; capfn retries.",
      HarvesterConnectionReady: "Connected.",
    },
  },
  TargetNamespaceReady: {
    meaning: "The target namespace exists on Harvester.",
    reasons: {
      TargetNamespaceChecking: "capfn is checking.",
      TargetNamespaceNotReady:
        "The namespace is missing or being deleted, or the identity lacks rights in it. Create it, or grant the right that the message names.",
      TargetNamespaceReady: "It exists.",
    },
  },
  VMIPPoolReady: {
    meaning: "The machines' IPPools exist on Harvester.",
    reasons: {
      VMIPPoolCreationFailed:
        "A pool is missing, or Harvester refuses the inline one. The message names the pool and the cause.",
      VMIPPoolReady: "They exist.",
    },
  },
  VMIPPoolCreatedByController: {
    meaning:
      "capfn created the machines' pool from `vmNetworkConfig.ipPool` and deletes it with the cluster.",
    reasons: { VMIPPoolCreatedByController: "It did." },
  },
  CustomIPPoolCreated: {
    meaning:
      "capfn created the load balancer's pool from `loadBalancerConfig.ipPool` and deletes it with the cluster.",
    reasons: {
      CustomPoolCreationInHarvesterFailed: "Harvester refuses the pool; the message says why.",
      CustomIPPoolCreatedSuccessfully: "It did.",
    },
  },
  CloudProviderConfigReady: {
    meaning:
      "The manifest that `updateCloudProviderConfig` names holds credentials for Harvester's cloud provider.",
    reasons: {
      CloudProviderConfigNotReady: "The ConfigMap or the key in the message is missing.",
      CloudProviderConfigGenerationFailed:
        "The manifest is not YAML, a right is missing, or another object has the name. The message says which.",
      CloudProviderConfigGeneratedSuccessfully: "It does.",
      CloudProviderConfigNotApplicable: "The cluster does not ask for credentials.",
    },
  },
  LoadBalancerReady: {
    meaning: "The control plane's load balancer has its address and reaches an API server.",
    reasons: {
      LoadBalancerNotReady:
        "Harvester has not given it an address or checked it yet, its pool is missing or malformed, or two listeners clash. The message says which.",
      LoadBalancerAddressChanged:
        "It has another address than `spec.controlPlaneEndpoint`, which capfn never moves. The message says how to [get the address back](../tasks/cluster.md#the-endpoint).",
      LoadBalancerNameTaken:
        "Another owner's object has the load balancer's name. capfn leaves it alone. Give the cluster another name.",
      LoadBalancerPoolExhausted: "The pool is full. capfn takes the first address that becomes free.",
      LoadBalancerNoBackendMachine:
        "The address is reserved; no control plane VM exists yet. `Ready` does not wait for this.",
      LoadBalancerHealthcheckFailed:
        "Harvester finds no API server behind the address: no VM runs, or none answers. `Ready` does not wait for this.",
      LoadBalancerReady: "It does.",
    },
  },
  InfrastructureReady: {
    meaning: "Connection, namespace and endpoint are in place: Cluster API can create machines.",
    reasons: {
      InfrastructureProvisioningInProgress:
        "The message says what is missing, such as `spec.controlPlaneEndpoint`.",
      InfrastructureProvisioningFailed: "The message says what failed.",
      HarvesterUnreachable: "capfn has no connection to Harvester; see `HarvesterConnectionReady`.",
      InfrastructureReady: "They are.",
    },
  },
  FleetIntegrationReady: {
    meaning: "Rancher has imported the cluster, and Fleet's cluster has its labels.",
    reasons: {
      FleetIntegrationNotApplicable: "No label asks Rancher to import the cluster.",
      FleetIntegrationInProgress: "Rancher has not imported it yet; capfn checks every minute.",
      FleetIntegrationFailed: "A right is missing; the message names it.",
      FleetIntegrationReady: "It has.",
    },
  },
  Paused: paused,
  Ready: ready,
  AddressesAvailable: {
    meaning: "The machines' pools have free addresses. Absent until a pool ran low.",
    reasons: {
      AddressesAvailable: "More than a tenth of every pool is free.",
      AddressesRunningOut: "A tenth or less of a pool is free.",
      AddressesExhausted:
        "A pool is full; the message says how many machines wait. [Widen it](../runbooks/ip-pool-exhausted.md).",
      IPPoolMalformed: "The ranges of a pool are invalid; the message names the field.",
    },
  },
  AddressesUnique: {
    meaning: "Every address has one holder. Absent until one had two.",
    reasons: {
      AddressesUnique: "It has.",
      AddressHeldTwice:
        "Two pools, or two spellings, give out one address. The message names both holders; replace one machine.",
    },
  },
  IdentityShared: {
    meaning:
      "This cluster may use the identity Secret of another namespace. Absent for a Secret of its own. See [shared Secrets](../tasks/cluster.md#an-identity-secret-of-another-namespace).",
    reasons: {
      IdentityShared: "It may.",
      IdentityUsedWithoutConsent:
        "The Secret does not allow it, but the cluster used it before and goes on. Run the command in the message, or the cluster stops after a move or a restore.",
      IdentityNotShared:
        "The Secret does not allow it, and capfn does nothing on Harvester. Its owner runs the command in the message.",
    },
  },
  LookedAt: LOOKED_AT,
  Deleting: {
    meaning: "A deletion takes longer than five seconds; the reason says what it waits for.",
    reasons: {
      WaitingForMachines: "Machines of the cluster still exist.",
      WaitingForCredentialsRemoval:
        "The cloud provider's credentials are still on Harvester, or capfn may not delete them. The message says which.",
      WaitingForLoadBalancerDeletion: "The load balancer is being deleted.",
      WaitingForIPPoolRelease:
        "Others hold addresses of a pool that capfn created for the cluster; the message names them.",
      HarvesterUnreachable:
        "capfn has no connection to Harvester. Fix it, or [abandon the cluster](../tasks/deleting.md#a-harvester-that-will-not-come-back).",
      MovedAway: "`clusterctl move` took the cluster to another management cluster. Nothing to do.",
      ClusterMissing:
        "The Cluster that owns it does not exist. Create it again, or [abandon](../tasks/deleting.md#a-harvester-that-will-not-come-back) the HarvesterCluster.",
    },
  },
  CertificatesValid: {
    meaning:
      "No certificate of the cluster needs you. Absent until one did. See [certificates](../tasks/certificates.md).",
    reasons: {
      CertificatesValid: "None does.",
      CertificateExpiring:
        "Two thirds of a certificate's life are over, and capfn cannot renew it. The message says who can.",
      CertificateExpired: "A certificate has expired.",
      CertificateNotYetValid: "A certificate starts in the future. Compare the clocks.",
      CertificateUntrusted: "No authority in the kubeconfig signed the API server's certificate.",
      CertificateRefused: "The API server rejects the credentials in the kubeconfig.",
    },
  },
};

/** Of a HarvesterMachine. */
export const machineMeanings: Readonly<
  Record<MachineConditionType, ConditionMeaning<MachineReason | SummaryReason | "WaitingForCluster">>
> = {
  InfrastructureReady: {
    meaning: "capfn has everything it needs to create the VM.",
    reasons: {
      InfrastructureReady: "It has.",
      WaitingForOwnerMachine:
        "No Machine owns the object. Create a Machine or MachineDeployment, not a HarvesterMachine.",
      WaitingForCluster: "The Cluster does not exist. Create it, or correct `clusterName` of the Machine.",
      WaitingForClusterInfrastructure:
        "The HarvesterCluster is not provisioned yet; its own conditions say why.",
      WaitingForBootstrapData:
        "The bootstrap provider has not written its Secret. See its object; control plane machines come first.",
      HarvesterUnreachable:
        "capfn has no connection to Harvester; see `HarvesterConnectionReady` of the HarvesterCluster.",
    },
  },
  VMIPAllocated: {
    meaning: "The machine has its address from a pool or an IPAddressClaim. Absent with DHCP.",
    reasons: {
      VMIPAllocated: "It has.",
      VMIPAllocationFailed:
        "No pool can be used: the one named does not exist, serves another network, or has invalid ranges. The message names the field.",
      VMIPPoolExhausted:
        "All pools are full; machines queue, first come first served. [Free an address or widen a pool](../runbooks/ip-pool-exhausted.md).",
      VMIPHeldByAnother: "The pool gives the machine's address to another holder. Replace one of the two.",
      WaitingForIPAddress: "The IPAM provider has not answered the machine's IPAddressClaim yet.",
      IPAddressClaimTaken:
        "Somebody else's IPAddressClaim has the name that the machine needs. Delete it, or the Machine.",
      IPAMNotInstalled: "The management cluster has no IPAddressClaims. They come with Cluster API.",
    },
  },
  VMProvisioningReady: {
    meaning: "The VM has run and reported an address. Never False again.",
    reasons: {
      VMProvisioningInProgress:
        "The VM is starting. After a while the message says what it waits for: a host with room, an address, somebody to start it, or quota.",
      VMProvisioningFailed:
        "capfn cannot create the VM. The message names what is missing, such as an image or a key pair, or quotes Harvester's refusal. capfn retries when that changes; a wrong spec needs a new template.",
      VMNameTaken:
        "Somebody else's VM or Secret has the machine's name. Delete the Machine, whose successor has another name, or delete what is in the way if it serves no other cluster.",
      VMProvisioningReady: "It has.",
    },
  },
  MachineCreated: {
    meaning: "The VM exists.",
    reasons: {
      MachineCreated: "It does.",
      MachineNotFound:
        "Somebody deleted the VM. capfn does not create it again: delete the Machine, and its owner makes another.",
    },
  },
  VMRunning: {
    meaning: "The VM is running.",
    reasons: {
      VMRunning: "It is.",
      VMNotRunning: "It is not; the message has its status on Harvester. Start it, or delete the Machine.",
    },
  },
  Paused: paused,
  Ready: ready,
  Deleting: {
    meaning: "A deletion takes longer than five seconds; the reason says what it waits for.",
    reasons: {
      WaitingForVMDeletion: "The guest is shutting down. Wait, or stop the VM by force in Harvester.",
      WaitingForIPRelease: "The address has not been released for ten minutes. See `capfn why` and the log.",
      HarvesterUnreachable:
        "capfn has no connection to Harvester. Fix it, or [abandon the machine](../tasks/deleting.md#a-harvester-that-will-not-come-back).",
      MovedAway: "`clusterctl move` took the machine to another management cluster. Nothing to do.",
      ClusterMissing:
        "The Cluster does not exist. Create it again, or [abandon the machine](../tasks/deleting.md#a-harvester-that-will-not-come-back).",
      HarvesterClusterMissing:
        "The HarvesterCluster does not exist. Create it again with the same identity and target namespace, or abandon the machine.",
    },
  },
  NodeInitialized: {
    meaning: "capfn has initialised the machine's Node. Absent unless that failed once.",
    reasons: {
      NodeInitialized: "It has.",
      NodeWithoutAddress:
        "Neither Node nor machine has an IP address after three minutes. Use an image with the QEMU guest agent, or a static address.",
      NodeWithoutZone:
        "Harvester has not said for three minutes which host the VM runs on. Fix the connection, or label the Node with its zone.",
      NodeAmbiguous:
        "Several Nodes have the machine's name or address. Delete the ones that are not its own.",
    },
  },
  Diagnosed: {
    meaning:
      "The machine is stuck, and the reason says where. Absent until it was. See [stuck machines](../tasks/stuck-machine.md).",
    reasons: {
      ImageNotReady: "The image of a disk is not imported. Check it and its URL in Harvester.",
      VolumeNotReady: "A disk is not bound. Check the storage class and the room in Longhorn.",
      Unschedulable: "No host has room for the VM, or none fits its affinity.",
      VMNotStarting: "The VM does not start; the message quotes Harvester.",
      NoAddress:
        "The VM runs and reports no address. Check DHCP and the QEMU guest agent, or use a static address.",
      GuestBootFailed:
        "cloud-init failed, and a first boot is not repeated. Fix what the message quotes, then delete the Machine.",
      GuestStillBooting: "cloud-init is still running. A nearer package mirror or a prepared image helps.",
      NodeNotJoined: "The VM runs, and no Node has joined. Check the endpoint and the join token.",
      NotStuck: "The Node has joined, or the machine has another VM.",
    },
  },
  LookedAt: LOOKED_AT,
};

/** Of a HarvesterMachineTemplate. */
export const templateMeanings: Readonly<Record<keyof typeof templateConditions, ConditionMeaning<string>>> = {
  CapacityReported: {
    meaning:
      "`status.capacity` is written. Absent unless writing it failed once; `capfn parked` then says more.",
    reasons: {},
  },
};
