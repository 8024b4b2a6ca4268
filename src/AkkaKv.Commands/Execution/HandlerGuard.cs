using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>Keeps the store and the replicas consistent when a handler throws.</summary>
internal static class HandlerGuard
{
    /// <summary>Runs a handler. If it runs out of memory, the store stays valid and only its client gets an error.</summary>
    public static void Run(CommandEngine engine, CommandContext context, CommandRow row)
    {
        OutputBuffer output = context.Reply.Output;
        long replied = output.Length;
        long usedBefore = engine.Store.UsedMemory;
        try
        {
            row.Handler!(context);
        }
        catch (OutOfMemoryException)
        {
            RemoveEmptyValues(context, row);
            if (MayHaveChanged(engine, context, row, usedBefore))
            {
                engine.Propagation.Suppress();
                engine.Replication.Diverged();
            }

            output.Truncate(replied);
            context.Reply.Error(ErrorText.NoMemory);
        }
        catch
        {
            // A defect of ours. Its client will be disconnected; others must get neither half a command nor a stream without what it may have done.
            if (engine.Propagation.Abandon() || MayHaveChanged(engine, context, row, usedBefore))
            {
                engine.Replication.Diverged();
            }

            throw;
        }
    }

    /// <summary>
    /// Whether a command that got no memory may have changed something before. One with as few arguments as it can have adds one element, which is stored or
    /// not; one with more may have stored some of them. A replica must execute whatever its master did.
    /// </summary>
    private static bool MayHaveChanged(CommandEngine engine, CommandContext context, CommandRow row, long usedBefore) =>
        row.Has(CommandFlags.Write)
        && (context.Changes > 0
            || context.Session.Kind == SessionKind.Master
            || context.Args.Count > Math.Abs(row.Arity)
            || engine.Store.UsedMemory != usedBefore);

    /// <summary>A command creates a value before it fills it: one that got no memory for its first element must not leave an empty one.</summary>
    private static void RemoveEmptyValues(CommandContext context, CommandRow row)
    {
        var keys = new List<(int Position, KeySpec Spec)>();
        KeyExtraction.TryFind(row, context.Args, keys);
        foreach ((int position, _) in keys)
        {
            Entry entry = context.Database.Find(context.Args[position]);
            if (entry.Exists && ValueTypes.Of(entry.Type).HoldsNothing(context.Database, entry))
            {
                context.Database.Remove(context.Args[position]);
            }

            // The command may have stored a part of its fields without saying so.
            context.Engine.Indexes.Updates.Note(context.Args[position]);
        }
    }
}
