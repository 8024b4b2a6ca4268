using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Routing.Forwarding;

/// <summary>MSETEX is split like MSET, but each part needs its own number of keys and all options.</summary>
internal static class MsetexArguments
{
    private const int FirstKey = 2;

    /// <summary>Whether a splittable command has a key count before its keys.</summary>
    public static bool Has(CommandRow row) => row.Keys[0].Find is KeyCount;

    /// <summary>The index of the argument after the last value. The key count is valid, because the request's keys were found.</summary>
    public static int End(in Arguments request) => DecimalNumber.TryParse(request[1], out long count) ? FirstKey + ((int)count * 2) : request.Count;

    /// <summary>Whether an MSETEX may be split over shards. Not with NX or XX, which decide for all keys at once, and not if it is malformed.</summary>
    public static bool MaySplit(in Arguments request) =>
        End(request) <= request.Count && StringOptions.TryParseMultiSet(request, End(request), mixesTimes: false, out var options)
        && !options.Has(StringOptionFlags.IfAbsent | StringOptionFlags.IfPresent);
}
