using AkkaKv.Definitions;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Requests;

/// <summary>SENTINEL CONFIG and SENTINEL DEBUG: options and timings of the whole sentinel at run time.</summary>
internal static class SentinelSettingsCommands
{
    public static void Config(ISentinelCommandHost directory, SentinelArguments request, ReplyWriter reply)
    {
        if (request.Is(2, "get") && request.Count >= 4)
        {
            Get(directory, request.From(3).ToArray(), reply);
        }
        else if (request.Is(2, "set") && request.Count >= 5 && request.Count % 2 == 1)
        {
            Set(directory, request.From(3), reply);
        }
        else
        {
            reply.Error("ERR Only SENTINEL CONFIG GET <option> / SET <option> <value> are supported.");
        }
    }

    public static void Debug(ISentinelCommandHost directory, SentinelArguments request, ReplyWriter reply)
    {
        if (request.Count == 2)
        {
            var rows = SentinelDebugTimingNames.List(directory.Timings);
            reply.Map(rows.Count);
            foreach (var (name, value) in rows)
            {
                reply.Bulk(name);
                reply.BulkInteger(value);
            }
            return;
        }
        var timings = directory.Timings;
        for (var index = 2; index < request.Count; index += 2)
        {
            if (index + 1 >= request.Count || !SentinelDebugTimingNames.Has(request[index]))
            {
                reply.Error($"ERR Unknown option or number of arguments for SENTINEL DEBUG '{request[index]}'");
                return;
            }
            if (!request.TryNumber(index + 1, out var value) || value <= 0)
            {
                reply.Error($"ERR Invalid argument '{request[index + 1]}' for SENTINEL DEBUG '{request[index]}'");
                return;
            }
            timings = SentinelDebugTimingNames.With(timings, request[index], value);
        }
        directory.ChangeTimings(timings);
        reply.Ok();
    }

    private static void Get(ISentinelCommandHost directory, string[] patterns, ReplyWriter reply)
    {
        var matching = directory.Options.List()
            .Where(option => patterns.Any(pattern => GlobPattern.MatchesName(pattern.ToLowerInvariant(), option.Name))).ToList();
        reply.Map(matching.Count);
        foreach (var (name, value) in matching)
        {
            reply.Bulk(name);
            reply.Bulk(value);
        }
    }

    /// <summary>Runs SENTINEL CONFIG SET, which sets either all given options or none.</summary>
    private static void Set(ISentinelCommandHost directory, ReadOnlySpan<string> pairs, ReplyWriter reply)
    {
        var options = directory.Options;
        var named = new HashSet<string>(StringComparer.Ordinal);
        for (var index = 0; index < pairs.Length; index += 2)
        {
            var (name, value) = (pairs[index], pairs[index + 1]);
            var lowered = name.ToLowerInvariant();
            if (!options.Has(lowered) || !named.Add(lowered))
            {
                reply.Error($"ERR {(options.Has(lowered) ? "Duplicate" : "Invalid")} argument '{name}' to SENTINEL CONFIG SET");
                return;
            }
            if (options.With(lowered, value) is not { } changed)
            {
                reply.Error($"ERR Invalid value '{value}' to SENTINEL CONFIG SET '{name}'");
                return;
            }
            options = changed;
        }
        directory.ChangeOptions(options);
        SentinelCommands.AnswerWhenSaved(directory, reply);
    }
}
