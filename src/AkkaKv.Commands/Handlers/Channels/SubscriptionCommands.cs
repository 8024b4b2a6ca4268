using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Channels;

/// <summary>SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE and their UNSUBSCRIBE forms. Each sends one confirmation message per channel.</summary>
internal sealed class SubscriptionCommands(PubSubHub pubSub)
{
    private delegate bool SubscriptionChangeAction(PubSubHub hub, ClientSession session, ReadOnlySpan<byte> name);

    public void Subscribe(CommandContext context) =>
        Each(context, "subscribe"u8, static (hub, by, name) => hub.Subscribe(by, name), PlainCount);

    public void SubscribePattern(CommandContext context) =>
        Each(context, "psubscribe"u8, static (hub, by, name) => hub.SubscribePattern(by, name), PlainCount);

    public void SubscribeShard(CommandContext context) =>
        Each(context, "ssubscribe"u8, static (hub, by, name) => hub.SubscribeShard(by, name), ShardCount);

    public void Unsubscribe(CommandContext context) => EachOrAll(
        context, "unsubscribe"u8, context.Session.Subscriptions?.Channels, static (hub, by, name) => hub.Unsubscribe(by, name), PlainCount);

    public void UnsubscribePattern(CommandContext context) => EachOrAll(
        context, "punsubscribe"u8, context.Session.Subscriptions?.Patterns, static (hub, by, name) => hub.UnsubscribePattern(by, name), PlainCount);

    public void UnsubscribeShard(CommandContext context) => EachOrAll(
        context, "sunsubscribe"u8, context.Session.Subscriptions?.ShardChannels, static (hub, by, name) => hub.UnsubscribeShard(by, name), ShardCount);

    private static int PlainCount(Subscriptions? subscriptions) =>
        subscriptions is null ? 0 : subscriptions.ChannelCount + subscriptions.PatternCount;

    private static int ShardCount(Subscriptions? subscriptions) => subscriptions?.ShardChannelCount ?? 0;

    private void Each(CommandContext context, ReadOnlySpan<byte> kind, SubscriptionChangeAction change, Func<Subscriptions?, int> count)
    {
        for (int i = 1; i < context.Args.Count; i++)
        {
            change(pubSub, context.Session, context.Args[i]);
            Confirm(context, kind, context.Args[i], count);
        }
    }

    private void EachOrAll(
        CommandContext context, ReadOnlySpan<byte> kind, HashSet<byte[]>? all, SubscriptionChangeAction change, Func<Subscriptions?, int> count)
    {
        if (context.Args.Count > 1)
        {
            Each(context, kind, change, count);
            return;
        }

        if (all is null or { Count: 0 })
        {
            ReplyWriter reply = BeginConfirmation(context, kind);
            reply.NullBulk();
            reply.Integer(count(context.Session.Subscriptions));
            reply.Muted = context.Session.IsMuted;
            return;
        }

        foreach (byte[] name in all.ToArray())
        {
            change(pubSub, context.Session, name);
            Confirm(context, kind, name, count);
        }
    }

    private static void Confirm(CommandContext context, ReadOnlySpan<byte> kind, ReadOnlySpan<byte> name, Func<Subscriptions?, int> count)
    {
        ReplyWriter reply = BeginConfirmation(context, kind);
        reply.Bulk(name);
        reply.Integer(count(context.Session.Subscriptions));
        reply.Muted = context.Session.IsMuted;
    }

    /// <summary>Begins a subscription confirmation. It is a pub/sub message, so CLIENT REPLY OFF does not suppress it.</summary>
    private static ReplyWriter BeginConfirmation(CommandContext context, ReadOnlySpan<byte> kind)
    {
        ReplyWriter reply = context.Reply;
        reply.Muted = false;
        reply.Push(3);
        reply.Bulk(kind);
        return reply;
    }
}
