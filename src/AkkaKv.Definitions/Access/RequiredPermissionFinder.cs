using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>Finds the keys and pub/sub channels that a request uses, and the ACL permissions that it needs for each key.</summary>
internal sealed class RequiredPermissionFinder
{
    private readonly List<(int Position, KeySpec Spec)> _found = [];
    private readonly List<(int Position, KeyPermissions Permissions)> _keys = [];

    /// <summary>
    /// Returns the argument position of each key in a request, with the ACL permissions needed for that key. The next call reuses the returned list.
    /// </summary>
    public List<(int Position, KeyPermissions Permissions)> KeysOf(CommandRow row, in RequestArguments request)
    {
        _found.Clear();
        _keys.Clear();
        if (!CommandKeyExtractor.TryFind(row, request, _found))
        {
            return _keys;
        }

        foreach ((int position, KeySpec spec) in _found)
        {
            // MIGRATE with KEYS has an empty string as its key argument.
            if (row.Name != "migrate" || !request[position].IsEmpty)
            {
                _keys.Add((position, PermissionsOf(row, spec, request)));
            }
        }

        return _keys;
    }

    /// <summary>The range of arguments that name channels for which the user needs permission.</summary>
    public static (int First, int Count, bool ArePatterns) ChannelsOf(CommandRow row, in RequestArguments request) => row.Name switch
    {
        "subscribe" or "ssubscribe" => (1, request.Count - 1, false),
        "psubscribe" => (1, request.Count - 1, true),
        "publish" or "spublish" => (1, 1, false),
        _ => (0, 0, false),
    };

    private static KeyPermissions PermissionsOf(CommandRow row, KeySpec spec, in RequestArguments request)
    {
        string flags = RequestKeyAccessFlags.For(row, spec, request);
        bool reads = flags.Contains("access", StringComparison.Ordinal);
        bool writes = flags.Contains("update", StringComparison.Ordinal) || flags.Contains("insert", StringComparison.Ordinal)
            || flags.Contains("delete", StringComparison.Ordinal);
        return (reads ? KeyPermissions.Read : 0) | (writes ? KeyPermissions.Write : 0);
    }
}
