using AkkaKv.Platform;

namespace AkkaKv.Node.Peers;

/// <summary>The actors of this node's roles; null for a role that it does not have.</summary>
internal sealed record LocalRoleMailboxes(IMailbox? Keyspace, IMailbox? Sentinel, IMailbox? Router);
