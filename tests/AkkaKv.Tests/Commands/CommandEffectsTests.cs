using System.Reflection;
using AkkaKv.Commands;
using AkkaKv.Engine;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Tracking;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

/// <summary>All effects of a command leave through <see cref="CommandEffects"/>.</summary>
public sealed class CommandEffectsTests
{
    /// <summary>
    /// The receivers of effects, with the methods that others may call because they report no change: they register a client, answer a question, or deliver
    /// what has passed the door. Reading a property is always allowed. A new method counts as an effect until it is listed.
    /// </summary>
    private static readonly Dictionary<Type, string[]> Receivers = new()
    {
        [typeof(IReplicationStream)] = [],
        [typeof(WriteCommandPropagator)] = ["ForgetSelectedDatabase"],
        [typeof(UnconfirmedChanges)] = ["BeginCommand", "EndCommand"],
        [typeof(PubSubHub)] =
        [
            "Subscribe", "SubscribePattern", "SubscribeShard", "Unsubscribe", "UnsubscribePattern", "UnsubscribeShard", "EndShardChannel", "RemoveSession",
            "CountListeners", "CountShardListeners", "CountReceivers", "BeginReply", "EndReply",
        ],
        [typeof(HashFieldEventMessages)] = [],
        [typeof(TrackingTable)] = ["Enable", "Disable", "RememberKeys", "set_Current", "EndReply", "EndCommand", "Exceeds", "DropSome"],
        [typeof(InvalidationMessageSender)] = [],
        [typeof(WatchedKeys)] = ["Watch", "Unwatch", "HasExpired", "AnyOfRouters", "set_UnreplicatedAtOffset"],
        [typeof(BlockingKeyWaitQueues)] = ["Add", "Remove", "TryTakeReady", "HasInAnyDatabase"],
        [typeof(MigratingKeys)] = ["Add", "Release", "BlocksWrite"],
        [typeof(WritableReplicaKeyExpiry)] = ["EndCommand", "TakeDue", "Remember", "Clear"],
        [typeof(KeyObservers)] = ["Register", "Refresh", "RequestCatchUp"],
    };

    private static readonly string[] FoldersBehindDoor = ["Effects", "Propagation", "Observers", "Channels", "Tracking"];

    [Theory]
    [InlineData(typeof(BuiltInCommands))]
    [InlineData(typeof(CommandEngine))]
    public void No_handler_and_no_part_of_the_engine_goes_around_the_door(Type ofProject)
    {
        string[] calls =
        [
            .. CodeReferences.TypesOf(ofProject.Assembly)
                .Where(type => !FoldersBehindDoor.Any(folder => type.Namespace == $"AkkaKv.Engine.{folder}"))
                .SelectMany(DirectEffectsOf),
        ];

        Assert.True(calls.Length == 0, string.Join('\n', calls));
    }

    [Fact]
    public void A_direct_call_is_found_even_in_a_lambda() => Assert.Equal(["StrayHandler --> PubSubHub.Publish"], DirectEffectsOf(typeof(StrayHandler)));

    private static IEnumerable<string> DirectEffectsOf(Type type) => CodeReferences.MembersUsedBy(type).OfType<MethodInfo>()
        .Where(method => method.DeclaringType != type && IsEffect(method.DeclaringType!, method.Name))
        .Select(method => $"{type.Name} --> {method.DeclaringType!.Name}.{method.Name}");

    private static bool IsEffect(Type owner, string method)
    {
        if (Receivers.TryGetValue(owner, out string[]? allowed))
        {
            return !method.StartsWith("get_", StringComparison.Ordinal) && !allowed.Contains(method);
        }

        return owner.IsAssignableTo(typeof(IKeyObserver))
            ? method is nameof(IKeyObserver.KeyChanged) or nameof(IKeyObserver.KeyMayHaveChanged) or nameof(IKeyObserver.AllKeysChanged)
            : owner == typeof(IServerControl) && method == nameof(IServerControl.PublishElsewhere);
    }

    private static class StrayHandler
    {
        public static CommandHandler For(PubSubHub hub) => context => hub.Publish(context.Args[1], context.Args[2]);
    }
}
