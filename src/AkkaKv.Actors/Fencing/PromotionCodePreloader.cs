using System.Reflection;
using System.Runtime.CompilerServices;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Fencing;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Replication;

namespace AkkaKv.Actors.Fencing;

/// <summary>Loads the code that a replica first runs when it becomes the master, without running it.</summary>
/// <remarks>
/// The runtime links even precompiled code at its first call. Without preloading, linking takes a new master longer than the takeover itself. A type missing
/// from the preload list only costs time.
/// </remarks>
internal static class PromotionCodePreloader
{
    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic;

    private static readonly Type[] NodeTypes =
    [
        typeof(ReplicationController), typeof(ReplicationRole), typeof(FollowedMaster), typeof(ReplicationHistory),
        typeof(WriteLeaseRenewer), typeof(WriteLease), typeof(WriteFence), typeof(MasterServingPermission),
        typeof(ShardQuorum), typeof(QuorumLeadership), typeof(QuorumMemberHello), typeof(QuorumMemberDiagnostics), typeof(QuorumMemberStateJournal),
        typeof(ReplicaCommandHandler), typeof(ReplicaHandshake), typeof(AttachedReplicas), typeof(AttachedReplica), typeof(ReplicationStreamSender),
        typeof(ReplicaSession),
        typeof(AttachedReplicaList),
        typeof(OutgoingReplicationStream), typeof(ClientConnection), typeof(RepliesAwaitingDurability), typeof(RequestBatchGroup),
    ];

    /// <summary>The command types to preload, listed by name because they are internal to their assembly.</summary>
    private static readonly string[] CommandTypes =
    [
        "Commands.Handlers.Transactions.TransactionCommands", "Commands.Handlers.Server.ReplicationCommands", "Commands.Handlers.Connection.ClientKillCommand",
        "Commands.Handlers.Connection.ClientFilter", "Commands.Handlers.Connection.RoutedClientCommand", "Commands.Handlers.Connection.TrustedRouterCommands",
        "Engine.Sessions.RouterReconnectHistory", "Engine.Sessions.Transaction", "Engine.Execution.CommandRunner", "Engine.Scripts.TransactionRunner",
        "Engine.Execution.BlockedCommandRunner", "Engine.Propagation.WriteCommandPropagator",
        "Engine.Clients.BlockedSessions", "Engine.Catalog.ShardSettings", "Engine.Catalog.ShardWideUsersAndConfig",
        "Engine.Scripts.ReplicatedScripts", "Engine.Maintenance.EngineHostEventHandler",
    ];

    /// <summary>Preloads the code that a new master runs first. Returns whether all listed types were found.</summary>
    public static bool Load()
    {
        var commandTypes = CommandTypes.Select(name => Type.GetType($"AkkaKv.{name}, AkkaKv.{name.Split('.')[0]}")).OfType<Type>().ToList();
        foreach (var type in NodeTypes.Concat(commandTypes))
        {
            Load(type);
        }

        return commandTypes.Count == CommandTypes.Length;
    }

    private static void Load(Type type)
    {
        foreach (var method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
        {
            if (!method.IsAbstract && !method.ContainsGenericParameters)
            {
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
            }
        }

        // Also preload nested types, because the compiler puts the code of lambdas and iterators into them.
        foreach (var nested in type.GetNestedTypes(Declared).Where(nested => !nested.ContainsGenericParameters))
        {
            Load(nested);
        }
    }
}
