using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>Keeps the keyspace and the replicas consistent when a command handler throws an exception.</summary>
internal sealed class CommandExceptionRecovery(
    KeyValueStore store, IReplicationControl replication, ResultRecorder recorder, CommandEffects effects, CommandHandlerTable handlers)
{
    /// <summary>Runs a handler. If it runs out of memory, the store stays valid and only its client gets an error.</summary>
    public void Run(CommandContext context, CommandRow row)
    {
        OutputBuffer output = context.Reply.Output;
        long replied = output.Length;
        long usedBefore = store.UsedMemory;
        try
        {
            handlers[row](context);
        }
        catch (OutOfMemoryException)
        {
            RemoveEmptyValues(context, row);
            if (MayHaveChanged(context, row, usedBefore))
            {
                effects.PropagateNothing();
                recorder.BeginWrite();
                replication.Diverged();
            }

            output.Truncate(replied);
            context.Reply.Error(CommonErrorReplies.NoMemory);
        }
        catch
        {
            // After an internal error, which disconnects the client, discard any partly propagated command. If data may have changed, mark the replication
            // stream as diverged, because it lacks that change.
            if (effects.AbandonCommand() || MayHaveChanged(context, row, usedBefore))
            {
                replication.Diverged();
            }

            throw;
        }
    }

    /// <summary>
    /// Whether a write command that ran out of memory may already have changed data. With its minimum number of arguments it adds one element atomically, but
    /// with more it may have stored some elements. On a replica, the answer is true for every failed write from the master.
    /// </summary>
    private bool MayHaveChanged(CommandContext context, CommandRow row, long usedBefore) =>
        row.Has(CommandFlags.Write)
        && (context.Changes > 0
            || context.Session.Kind == SessionKind.Master
            || context.Args.Count > Math.Abs(row.Arity)
            || store.UsedMemory != usedBefore);

    /// <summary>Removes values that a command created but could not fill because it ran out of memory.</summary>
    private static void RemoveEmptyValues(CommandContext context, CommandRow row)
    {
        var keys = new List<(int Position, KeySpec Spec)>();
        CommandKeyExtractor.TryFind(row, context.Args, keys);
        foreach ((int position, _) in keys)
        {
            KeyValueEntry entry = context.Database.Find(context.Args[position]);
            if (entry.Exists && ValueTypeRegistry.Of(entry.Type).IsEmptyCollection(context.Database, entry))
            {
                context.Database.Remove(context.Args[position]);
            }

            // The failed command may have stored some fields without signalling the change.
            context.Effects.KeyMayHaveChanged(context.Args[position]);
        }
    }
}
