using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Backup.Targets;

/// <summary>Gives the target a backup's settings. The masters take the tool for a router, so each setting becomes a change of the target's catalog.</summary>
internal sealed class SettingsRestorer(TargetMasters masters)
{
    /// <summary>The name in one of <see cref="Archives.RestorePoint.Settings"/>.</summary>
    public static string NameOf(string setting) => setting.Split(' ', 2)[0];

    /// <summary>Applies each setting by itself. Returns a warning for each that is refused, by its name.</summary>
    public async Task<Dictionary<string, string>> ApplyAsync(IEnumerable<string> settings, CancellationToken stop)
    {
        Dictionary<string, string> refused = [];
        foreach (var setting in settings)
        {
            // An archive must not set a password or a path, whoever has written it.
            var problem = setting.Split(' ', 2) is [var name, var value] && ConfigTable.Find(name) is { IsBackedUp: true }
                ? await SendAsync(["CONFIG", "SET", name, value], stop)
                : "this release takes no such setting from a backup";
            if (problem is not null)
            {
                refused[NameOf(setting)] = $"The setting {NameOf(setting)} is not applied: {problem}";
            }
        }

        return refused;
    }

    /// <summary>Adds the protection from eviction that is among the settings to the target's own. Returns a warning if it is refused, or null.</summary>
    public async Task<string?> ProtectAsync(IEnumerable<string> settings, CancellationToken stop)
    {
        var rules = settings.FirstOrDefault(setting => NameOf(setting) == Setting.MaxMemoryProtected.Name)?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return rules is [_, _, ..] && await SendAsync(["EVICTION", "PROTECT", .. rules[1..]], stop) is { } problem
            ? $"The target may evict keys that the source has protected ({string.Join(' ', rules[1..])}): {problem}"
            : null;
    }

    private async Task<string?> SendAsync(string[] request, CancellationToken stop)
    {
        string? problem = null;
        await masters.RetryAsync(
            async () =>
            {
                problem = null;
                foreach (var shard in masters.Shards.Take(masters.Shards.All(shard => shard.MasterInfo.HasCatalog) ? 1 : int.MaxValue))
                {
                    if (await shard.Connection.CallAsync(request, stop) is { IsError: true } reply)
                    {
                        problem = shard.Connection.Refusal($"{request[0]} {request[1]}", reply.Text) is { IsTransient: true } failure
                            ? throw failure
                            : reply.Text;
                    }
                }
            },
            stop);
        return problem;
    }
}
