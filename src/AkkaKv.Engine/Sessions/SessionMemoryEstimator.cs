using System.Runtime.CompilerServices;

namespace AkkaKv.Engine.Sessions;

/// <summary>
/// Estimates a session's managed memory, excluding its buffers. Each watched key, subscription or prefix has a fixed 64-bit .NET cost that includes its share
/// of the lookup tables, so totals need no traversal.
/// </summary>
internal static class SessionMemoryEstimator
{
    /// <summary>
    /// The fixed cost of a session: the object, its reply writer, its empty output buffer and its registry entry. A test measures 520 bytes with .NET 10 on
    /// x64.
    /// </summary>
    public const long SessionBytes = 576;

    private const long WatchedKeyBytes = 192;
    private const long SubscriptionBytes = 224;
    private const long PrefixBytes = 320;
    private const long AwaitedKeyBytes = 256;
    private const long FieldsetBytes = 192;
    private const long FieldNameBytes = 40;

    /// <summary>The memory of a watched key.</summary>
    public static long OfWatchedKey(int length) => WatchedKeyBytes + length;

    /// <summary>The memory of a channel or pattern subscription.</summary>
    public static long OfSubscription(int length) => SubscriptionBytes + length;

    /// <summary>The memory of a CLIENT TRACKING prefix.</summary>
    public static long OfPrefix(int length) => PrefixBytes + length;

    /// <summary>The memory of a fieldset of HIMPORT, without its fields.</summary>
    public static long OfFieldset(int nameLength) => FieldsetBytes + nameLength;

    /// <summary>The memory of a fieldset's field.</summary>
    public static long OfFieldName(int length) => FieldNameBytes + length;

    /// <summary>The memory of a session's state: queued and blocked requests, watched keys, subscriptions, prefixes and fieldsets.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long OfState(ClientSession session) =>
        (session.Transaction?.QueuedBytes ?? 0)
        + session.Watched.Bytes
        + (session.Subscriptions?.Bytes ?? 0)
        + (session.Tracking?.PrefixBytes ?? 0)
        + (session.Fieldsets?.Bytes ?? 0)
        + (session.Blocked is { } blocked ? OfWait(blocked) : 0);

    private static long OfWait(BlockedState blocked) => blocked switch
    {
        HeldBackRequest held => held.Request.Size,
        BlockedOnKeys onKeys => onKeys.Request.Size + (onKeys.Keys.Count * AwaitedKeyBytes),
        _ => 0,
    };
}
