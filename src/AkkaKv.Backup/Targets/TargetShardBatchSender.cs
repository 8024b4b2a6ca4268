using System.Collections;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// Applies a batch of commands to the target cluster in rounds, each of which sends one transaction to every shard involved. A command that spans shards is
/// replaced by single-shard commands, and later commands for its slots wait until it is applied.
/// </summary>
internal sealed class TargetShardBatchSender(TargetMasters masters, RestoreTargetLock claim, TargetClusterOptions options)
{
    private const int PairsPerCommandMax = 256;

    /// <summary>
    /// The maximum number of cross-shard commands that are applied to the restore target at a time, because the values that they read are all in memory at
    /// once.
    /// </summary>
    private const int CrossShardCommandsPerRoundMax = 16;

    private readonly BitArray _waitingSlots = new(KeySlot.Count);

    /// <summary>
    /// Two lists for each shard: the indexes of the batch entries that the current round sends to the shard, and for each command in the shard's transaction,
    /// the index of the batch entry that produced it.
    /// </summary>
    private readonly List<(List<int> Entries, List<int> Origins)> _parts = [];
    private readonly List<(int Slot, BackupException Error)> _errors = [];

    /// <summary>Whether any applied command involved several hash slots. If so, writes lost in one slot may have affected any other slot.</summary>
    private bool _hasCrossSlotCommand;

    private SlotSet Lost => _hasCrossSlotCommand && !claim.Lost.IsEmpty ? SlotSet.All : claim.Lost;

    /// <summary>Returns the target cluster's hash slots that may have lost writes since the previous call.</summary>
    public SlotSet TakeLost()
    {
        var lost = Lost.In(masters.Placement);
        (claim.Lost, _hasCrossSlotCommand) = (SlotSet.None, false);
        return lost;
    }

    /// <summary>Applies a batch of commands to the target, and empties the batch once all commands are acknowledged.</summary>
    public async Task ApplyAsync(CommandBatch batch, CancellationToken stop)
    {
        _hasCrossSlotCommand |= batch.HasCrossSlotCommand;
        var crossings = new List<int>();
        var stepCommands = options.Standby?.Number(batch) ?? 0;
        while (batch.Count > 0)
        {
            CommandBatch? replacement = null;
            await claim.RetryAsync(
                async () =>
                {
                    Plan(batch, crossings);
                    if (crossings.Count > 0)
                    {
                        options.Standby?.Invalidate();
                    }

                    await Task.WhenAll(masters.Shards.Select(
                        (shard, index) => SendAsync(shard, batch, _parts[index].Entries, _parts[index].Origins, stepCommands, stop)));
                    if (crossings.Count > 0)
                    {
                        replacement = await ReplaceAsync(batch, crossings, stop);
                    }
                },
                stop);
            await ThrowErrorsAsync(stop);
            if (replacement is null)
            {
                break;
            }

            await ApplyAsync(replacement, stop);
            SetApplied(batch, crossings);
        }

        batch.Clear();
    }

    private static void SetApplied(CommandBatch batch, List<int> entries)
    {
        foreach (var index in entries)
        {
            batch[index].IsApplied = true;
        }
    }

    private void Plan(CommandBatch batch, List<int> crossings)
    {
        while (_parts.Count < masters.Shards.Count)
        {
            _parts.Add(([], []));
        }

        _parts.ForEach(part => part.Entries.Clear());
        _waitingSlots.SetAll(false);
        crossings.Clear();
        for (var index = 0; index < batch.Count; index++)
        {
            // A restore writes slots that have lost data again. Going on with them now could give its name to a value that lacks some parts.
            if (batch[index].IsApplied || (!options.ReplaysLog && claim.Lost.Has(batch.SlotsOf(index)[0])))
            {
                continue;
            }

            var slots = batch.SlotsOf(index);
            var (owner, waits, crosses) = (masters.IndexOfOwner(slots[0]), false, false);
            foreach (var slot in slots)
            {
                waits |= _waitingSlots[slot];
                crosses |= masters.IndexOfOwner(slot) != owner;
            }

            CheckLimits(masters.Shards[owner], batch, index);
            if (!waits && !crosses)
            {
                _parts[owner].Entries.Add(index);
                continue;
            }

            foreach (var slot in slots)
            {
                _waitingSlots[slot] = true;
            }

            if (!waits && crossings.Count < CrossShardCommandsPerRoundMax)
            {
                crossings.Add(index);
            }
        }
    }

    /// <summary>
    /// Checks a command against the target server's limits before it is sent. A database number that is out of range would make SELECT fail and the transaction
    /// continue in the wrong database, and an oversized request would close the connection.
    /// </summary>
    private static void CheckLimits(TargetShard shard, CommandBatch batch, int index)
    {
        if (batch[index].Database >= shard.MasterInfo.Databases)
        {
            throw shard.Refusal(
                batch.Describe(index),
                $"it has only {Plural.Of(shard.MasterInfo.Databases, "database")}. Raise the target's akkakv.keyspace.databases and run this again.");
        }

        var length = batch.BytesOf(index).Length;
        if (length >= shard.MasterInfo.RequestBytesMax)
        {
            throw shard.Refusal(batch.Describe(index), $"the command has {length} bytes. Raise the target's client-query-buffer-limit and run this again.");
        }

        if (length <= shard.MasterInfo.ArgumentBytesMax)
        {
            return;
        }

        var command = batch.Parse(index);
        for (var i = 0; i < command.Count; i++)
        {
            if (command[i].Length > shard.MasterInfo.ArgumentBytesMax)
            {
                throw shard.Refusal(batch.Describe(index), $"a value has {command[i].Length} bytes. Raise the target's proto-max-bulk-len and run this again.");
            }
        }
    }

    private Task SendAsync(TargetShard shard, CommandBatch batch, List<int> entries, List<int> origins, long stepCommands, CancellationToken stop)
    {
        if (entries.Count == 0)
        {
            return Task.CompletedTask;
        }

        origins.Clear();
        var transaction = new ShardTransaction
        {
            Describe = command => batch.Describe(OriginOf(command)),
            OnError = (command, error) => NoteError(shard, batch, OriginOf(command), error),
            StepCommands = stepCommands,
            OnApplied = () =>
            {
                SetApplied(batch, entries);
                options.Standby?.NoteApplied(shard.Slots, stepCommands);
            },
        };
        for (var next = 0; next < entries.Count;)
        {
            var (first, end) = (batch[entries[next]], next + 1);
            var output = transaction.Next(first.Database);
            while (origins.Count < transaction.Count)
            {
                origins.Add(entries[next]);
            }

            if (first.IsPair)
            {
                while (end < entries.Count && end - next < PairsPerCommandMax && batch[entries[end]] is { IsPair: true } pair
                    && pair.Database == first.Database)
                {
                    end++;
                }

                RequestWriter.WriteHeader(output, 1 + (2 * (end - next)));
                RequestWriter.WriteArgument(output, "MSET"u8);
            }

            // Copy adjacent batch entries to the output in one call. Speed matters, because the target's master is idle while the request is being built.
            for (var start = next; next < end; next++)
            {
                if (next + 1 < end && entries[next + 1] == entries[next] + 1)
                {
                    continue;
                }

                output.Write(batch.BytesOf(entries[start], entries[next]));
                start = next + 1;
            }
        }

        return claim.RunAsync(shard, transaction, stop);

        int OriginOf(int command) => origins[Math.Min(command, origins.Count - 1)];
    }

    private async Task<CommandBatch> ReplaceAsync(CommandBatch batch, List<int> crossings, CancellationToken stop)
    {
        var commands = crossings.Select(index => new CrossShardCommand(masters, batch, index)).ToList();
        commands.ForEach(command => command.SendReads());
        var replacement = new CommandBatch(masters.Placement);
        foreach (var (command, index) in commands.Zip(crossings))
        {
            await command.ReplaceAsync(replacement, (shard, error) => NoteError(shard, batch, index, error), stop);
        }

        return replacement;
    }

    private void NoteError(TargetShard shard, CommandBatch batch, int index, string error)
    {
        // A value, or all fields of a hash, may expire just before it gets its name.
        if (!options.ReplaysLog && error == "ERR no such key" && ImportMarkerKeys.IsPartialValue(batch.Parse(index)[1]))
        {
            return;
        }

        var advice = error.Contains("Cluster mode", StringComparison.Ordinal)
            ? "Use a target without shards, or start from a snapshot that was taken after this command."
            : "Check that the target runs this release, that no client writes to it and that its limits are those of the source, and run this again.";
        if (!Lost.Has(batch.SlotsOf(index)[0]))
        {
            _errors.Add((batch.SlotsOf(index)[0], new BackupException(
                BackupFailureKind.Other, $"{shard.Connection.Address} has refused {batch.Describe(index)}: {error.TrimEnd('.')}. {advice}")));
        }
    }

    /// <summary>
    /// Throws the first command error, but ignores errors in hash slots that have lost writes. Those errors may result from the loss, and the slots are
    /// rewritten anyway.
    /// </summary>
    private async Task ThrowErrorsAsync(CancellationToken stop)
    {
        if (_errors.Count == 0)
        {
            return;
        }

        await claim.CheckAsync(stop);
        _errors.RemoveAll(error => Lost.Has(error.Slot));
        if (_errors.Count > 0)
        {
            throw _errors[0].Error;
        }
    }
}
