using AkkaKv.Definitions;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.Commands.Handlers.Channels;

/// <summary>PUBLISH, SPUBLISH and the PUBSUB subcommands.</summary>
internal sealed class PublishCommands(PubSubHub pubSub)
{
    public static void Publish(CommandContext context)
    {
        context.Reply.Integer(context.Effects.Publish(context.Args[1], context.Args[2]));
        context.PropagateToReplicas();
        if (context.Cluster is not null && context.Session.Kind == SessionKind.Normal)
        {
            context.Effects.PublishElsewhere(context.Args[1], context.Args[2]);
        }
    }

    public static void PublishToShard(CommandContext context)
    {
        context.Reply.Integer(context.Effects.PublishToShard(context.Args[1], context.Args[2]));
        context.PropagateToReplicas();
    }

    public void Channels(CommandContext context) => WriteNames(context, pubSub.Channels);

    public void ShardChannels(CommandContext context) => WriteNames(context, pubSub.ShardChannels);

    public void CountSubscribers(CommandContext context)
    {
        context.Reply.Array((context.Args.Count - 2) * 2L);
        for (int i = 2; i < context.Args.Count; i++)
        {
            context.Reply.Bulk(context.Args[i]);
            context.Reply.Integer(pubSub.CountListeners(context.Args[i]));
        }
    }

    public void CountShardSubscribers(CommandContext context)
    {
        context.Reply.Array((context.Args.Count - 2) * 2L);
        for (int i = 2; i < context.Args.Count; i++)
        {
            context.Reply.Bulk(context.Args[i]);
            context.Reply.Integer(pubSub.CountShardListeners(context.Args[i]));
        }
    }

    public void CountPatterns(CommandContext context) => context.Reply.Integer(pubSub.PatternCount);

    private static void WriteNames(CommandContext context, IReadOnlyCollection<byte[]> names)
    {
        if (context.Args.Count > 3)
        {
            context.WrongSubcommand();
            return;
        }

        var matching = new List<byte[]>();
        foreach (byte[] name in names)
        {
            if (context.Args.Count == 2 || GlobPattern.IsMatchAll(context.Args[2]) || GlobPattern.IsMatch(context.Args[2], name))
            {
                matching.Add(name);
            }
        }

        context.Reply.Array(matching.Count);
        foreach (byte[] name in matching)
        {
            context.Reply.Bulk(name);
        }
    }
}
