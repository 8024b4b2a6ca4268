using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Helps the router split MSETEX across shards. It is split like MSET, except that each shard's sub-request needs its own key count and a copy of all options.
/// </summary>
internal static class MsetexArguments
{
    private const int FirstKey = 2;

    /// <summary>Whether a splittable command has a key count before its keys.</summary>
    public static bool Has(CommandRow row) => row.Keys[0].Find is NumKeysKeyFinder;

    /// <summary>
    /// Returns the index of the first argument after MSETEX's key-value pairs. The key count is known to be valid, because the request's keys were already
    /// extracted.
    /// </summary>
    public static int End(in RequestArguments request) => DecimalNumber.TryParse(request[1], out long count) ? FirstKey + ((int)count * 2) : request.Count;

    /// <summary>Whether an MSETEX may be split over shards. Not with NX or XX, which decide for all keys at once, and not if it is malformed.</summary>
    public static bool MaySplit(in RequestArguments request) =>
        End(request) <= request.Count && SetAndGetExOptions.TryParseMultiSet(request, End(request), mixesTimes: false, out var options)
        && !options.Has(SetAndGetExFlags.IfAbsent | SetAndGetExFlags.IfPresent);
}
