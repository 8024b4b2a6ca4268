using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>DUMP and RESTORE: a value as bytes that this server and Redis understand.</summary>
internal static class DumpAndRestoreCommands
{
    private const int NameLength = 16;

    /// <summary>DUMP key.</summary>
    public static void Dump(CommandContext context)
    {
        KeyValueEntry entry = context.LookupRead(context.Args[1]);
        if (entry.Exists)
        {
            bool isCompact = context.Settings.RepliesAsRedis8 && DumpPayload.HasTwoForms(entry);
            context.Reply.Bulk((isCompact ? DumpPayload.CreateCompact(entry) : DumpPayload.Create(entry, compress: true, context.Store.Limits)).Span);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ counter].</summary>
    public static void Restore(CommandContext context)
    {
        if (!RestoreOptions.TryRead(context, out RestoreOptions options))
        {
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        bool isThere = context.LookupWrite(key).Exists;
        if (isThere && !options.Replace)
        {
            context.Reply.Error("BUSYKEY Target key name already exists."u8);
            return;
        }

        if (!TryReadExpiry(context, options, out long expireAtMs))
        {
            return;
        }

        // Redis 8.8 treats a zero checksum as "no checksum", and forwards such a RESTORE payload to its replicas.
        bool hasNoChecksum = context.IsReplicated && context.Args[3].EndsWith("\0\0\0\0\0\0\0\0"u8);
        if (!DumpPayload.IsIntact(context.Args[3], !context.Settings.SkipsPayloadChecksums && !hasNoChecksum))
        {
            context.Reply.Error("ERR DUMP payload version or checksum are wrong"u8);
            return;
        }

        // Load the RESTORE payload under a temporary key first, so that a corrupt payload does not destroy the existing key.
        Span<byte> name = stackalloc byte[NameLength];
        ChooseFreeName(context, name);
        context.Database.SuppressesKeyAdded = true;
        bool isLoaded = DumpPayload.TryLoad(context.Args[3], context.Database, name, out string? missingFeature);
        context.Database.SuppressesKeyAdded = false;
        if (!isLoaded)
        {
            context.Reply.Error(missingFeature is null ? "ERR Bad data format" : $"ERR {RdbMissingFeatureException.Describe(key, missingFeature)}");
            return;
        }

        if (expireAtMs != Database.NoExpiry && ExpiryChange.IsAlreadyPast(context, expireAtMs))
        {
            ExpiryChange.CountUnstored(context);
            context.Database.Remove(name);
            DeleteForExpiredRestore(context, key, isThere);
        }
        else
        {
            MoveToFinalKey(context, name, key, expireAtMs, options);
        }

        context.Reply.Ok();
    }

    private static void ChooseFreeName(CommandContext context, Span<byte> name)
    {
        do
        {
            BitConverter.TryWriteBytes(name, context.NextRandom());
            BitConverter.TryWriteBytes(name[sizeof(ulong)..], context.NextRandom());
        }
        while (context.Database.Find(name).Exists);
    }

    /// <summary>The restored value has already expired, so only the existing key is removed.</summary>
    private static void DeleteForExpiredRestore(CommandContext context, ReadOnlySpan<byte> key, bool isThere)
    {
        if (!isThere)
        {
            return;
        }

        context.Database.Remove(key);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
        context.PropagateInstead("DEL"u8, key);
    }

    private static void MoveToFinalKey(CommandContext context, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, long expireAtMs, RestoreOptions options)
    {
        DataType? before = context.TypeAt(context.Database, key);
        context.Database.Rename(name, key);
        if (expireAtMs != Database.NoExpiry)
        {
            context.Database.SetExpiry(key, expireAtMs);
        }

        ConvertImportedFieldDeadlines(context, key);
        KeyValueEntry entry = context.Database.Find(key);
        Propagate(context, entry, options);
        entry.AccessClock = options.ClockAt(context);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "restore"u8, key);
        context.NotifyOverwrite(context.Database, key, before);
    }

    private static void ConvertImportedFieldDeadlines(CommandContext context, ReadOnlySpan<byte> key)
    {
        if (context.Session.Import?.Deadlines is not { } deadlines || context.Database.Find(key) is not { Type: DataType.Hash } entry)
        {
            return;
        }

        List<(byte[] Name, long ExpireAtMs)> expiring = [];
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (HashField field in context.Database.ReadHash(entry))
        {
            if (field.ExpireAtMs != Database.NoExpiry)
            {
                expiring.Add((field.Name.AsBytes(scratch).ToArray(), field.ExpireAtMs));
            }
        }

        HashEditor hash = context.Database.EditHash(entry);
        foreach ((byte[] name, long expireAtMs) in expiring)
        {
            hash.SetExpiry(name, deadlines.Convert(expireAtMs));
        }
    }

    /// <summary>
    /// Propagates RESTORE with an absolute expiry time, so that replication delay does not extend the key's life, and with a payload that every replica can
    /// read. Redis and Valkey refuse each other's payload versions, and have no common format for a hash with expiring fields.
    /// </summary>
    private static void Propagate(CommandContext context, KeyValueEntry entry, RestoreOptions options)
    {
        bool isRelative = entry.ExpireAtMs != Database.NoExpiry && !options.IsAbsolute;
        if (ReceiverFormatCapabilities.FeatureOf(entry) == PostRedis70ValueFeature.FieldExpiry)
        {
            PropagateRestore(context, entry, DumpPayload.CreateHashWithoutExpiries(entry).Span, isRelative);
            PropagateFieldExpiries(context, entry);
        }
        else if (DumpPayload.IsNewerThanRedis70(context.Args[3])
            || (entry.MemoryUsage > BackLengths.FirstBoundary && PayloadBackLengths.Of(context.Args[3]) != BackLengthForms.None))
        {
            PropagateRestore(context, entry, DumpPayload.Create(entry, compress: true, context.Store.Limits).Span, isRelative);
        }
        else if (isRelative)
        {
            PropagateRestore(context, entry, context.Args[3], isRelative);
        }
    }

    private static void PropagateRestore(CommandContext context, KeyValueEntry entry, ReadOnlySpan<byte> payload, bool isRelative)
    {
        context.PropagateInstead(context.Args.Count + (isRelative ? 1 : 0));
        for (int i = 0; i < context.Args.Count; i++)
        {
            if (i == 2 && isRelative)
            {
                context.PropagateArgument(entry.ExpireAtMs);
            }
            else
            {
                context.PropagateArgument(i == 3 ? payload : context.Args[i]);
            }
        }

        if (isRelative)
        {
            context.PropagateArgument("ABSTTL"u8);
        }
    }

    private static void PropagateFieldExpiries(CommandContext context, KeyValueEntry entry)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (HashField field in context.Database.ReadHash(entry))
        {
            if (field.ExpireAtMs == Database.NoExpiry)
            {
                continue;
            }

            context.PropagateInstead(6);
            context.PropagateArgument("HPEXPIREAT"u8);
            context.PropagateArgument(entry.Key);
            context.PropagateArgument(field.ExpireAtMs);
            context.PropagateArgument("FIELDS"u8);
            context.PropagateArgument(1);
            context.PropagateArgument(field.Name.AsBytes(scratch));
        }
    }

    private static bool TryReadExpiry(CommandContext context, RestoreOptions options, out long expireAtMs)
    {
        expireAtMs = Database.NoExpiry;
        if (!context.TryReadInteger(2, out long ttl))
        {
            return false;
        }

        if (ttl < 0)
        {
            return context.Refuse("ERR Invalid TTL value, must be >= 0"u8);
        }

        if (ttl > 0)
        {
            // Redis computes the expiry time with 64-bit addition, so an overflow gives a time in the past.
            expireAtMs = options.IsAbsolute ? ttl : unchecked(ttl + context.NowMs);
        }

        return true;
    }
}
