using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>
/// Changes a key's expiry for the EXPIRE family of commands and for GETEX. It also publishes the keyspace event, invalidates WATCH, and propagates any
/// resulting deletion.
/// </summary>
internal static class ExpiryChange
{
    /// <summary>
    /// Whether a new expiry time has already passed, so that the key must be deleted at once. Always false on a replica, in a slot being imported, and during
    /// loading, where the key stays until the master's DEL arrives.
    /// </summary>
    public static bool IsAlreadyPast(CommandContext context, long expireAtMs) =>
        expireAtMs <= context.NowMs && !context.IgnoresExpiry && !context.IsOnReplica;

    /// <summary>Removes an existing key because its new expiry lies in the past; propagated as DEL or UNLINK.</summary>
    public static void Delete(CommandContext context, ReadOnlySpan<byte> key)
    {
        context.Database.Remove(key);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
        DeterministicPropagation.Delete(context, key, context.Settings.LazyFreeLazyExpire);
    }

    /// <summary>Counts a value that was not stored because its expiry lies in the past. Redis 8 counts it as expired, whether or not the key existed.</summary>
    public static void CountUnstored(CommandContext context) => context.Statistics.ExpiredKeys += context.Settings.RepliesAsRedis8 ? 1 : 0;

    /// <summary>Sets the expiry of an existing key.</summary>
    public static void Set(CommandContext context, ReadOnlySpan<byte> key, long expireAtMs)
    {
        context.Database.SetExpiry(key, expireAtMs);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "expire"u8, key);
    }

    /// <summary>Removes the expiry of an existing key.</summary>
    public static void Persist(CommandContext context, ReadOnlySpan<byte> key)
    {
        context.Database.SetExpiry(key, Database.NoExpiry);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "persist"u8, key);
    }
}
